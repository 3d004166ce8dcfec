// For unit tests: as much of a document as the renderer uses.

class Node extends EventTarget {
  childNodes = [];
  attributes = new Map();
  /** How often it was inserted. A real element loses its focus each time. */
  moves = 0;

  constructor(fields) {
    super();
    Object.assign(this, fields);
  }

  get firstChild() {
    return this.childNodes[0] ?? null;
  }

  get nextSibling() {
    return this.parent?.childNodes[this.parent.childNodes.indexOf(this) + 1] ?? null;
  }

  insertBefore(node, next) {
    node.remove();
    this.childNodes.splice(next ? this.childNodes.indexOf(next) : this.childNodes.length, 0, node);
    node.parent = this;
    node.moves += 1;
  }

  remove() {
    this.parent?.childNodes.splice(this.parent.childNodes.indexOf(this), 1);
    this.parent = null;
  }

  setAttribute = (name, value) => this.attributes.set(name, String(value));
  removeAttribute = (name) => this.attributes.delete(name);

  get text() {
    return this.data ?? this.childNodes.map(({ text }) => text).join("");
  }
}

globalThis.document = {
  createElement: (localName) => new Node({ localName }),
  createElementNS: (namespaceURI, localName) => new Node({ namespaceURI, localName }),
  createTextNode: (data) => new Node({ data }),
};

export const errors = [];
globalThis.reportError = (error) => errors.push(error.message);

export const newRoot = () => new Node({ localName: "body" });
