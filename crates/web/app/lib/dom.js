// The renderer. It has the signatures of Preact, and makes text nodes of all strings, so nothing is ever read as HTML.
//
// Two components make switching conversations cheap. The children of `Scope` keep their elements, but get a fresh state
// when `of` changes. The children of `Sleep` keep their state and elements, but stop their effects until they wake. The
// rows of a sleeping list keep their classes, so code that measures elements must skip `.feed.kept`.

import { writeAttributes, writeLive } from "./attributes.js";
import { release, track, untracked } from "./signal.js";
/** @import { Reader } from "./signal.js" */

/** @typedef {Record<string, any>} Props */
/** @typedef {{ type: string | Component<any>, props: Props, key: unknown }} VNode */
/** @typedef {VNode | string | number | boolean | null | undefined | Children} Child */
/** @typedef {ReadonlyArray<Child>} Children */
/**
 * @template [P={}]
 * @typedef {((props: P) => Child) & { same?: (old: P, next: P) => boolean }} Component
 */
/**
 * A drawn node. Only a component has a `reader`, and only an element or a text has a `node`.
 * @typedef {object} Drawn
 * @property {VNode} vnode
 * @property {Drawn | null} parent
 * @property {number} depth
 * @property {(Drawn | null)[]} kids
 * @property {any} [node]
 * @property {Reader} [reader]
 * @property {Hook[]} [hooks]
 * @property {(error: unknown) => void} [onError]
 * @property {boolean} [isGone]
 * @property {Sleeper} [sleeper] of the `Sleep` around it
 */
/**
 * `late` has the components that were due during the sleep. `active` has those with effects.
 * @typedef {{ isAsleep: boolean, late: Set<Drawn>, active: Set<Drawn> }} Sleeper
 */
/** An effect has `resume`, which runs it again. @typedef {{ cleanup?: unknown, resume?: () => void }} Hook */

const SVG = "http://www.w3.org/2000/svg";
const TEXT = "#text";
/** These elements have a state of their own: a text with its undo history, or an open file chooser. */
const FIELDS = new Set(["input", "textarea", "select"]);

/** @type {Set<Drawn>} */
const due = new Set();
/** @type {WeakMap<Element, Drawn>} */
const roots = new WeakMap();

/** Counts the children that were added or reordered. Without one, an element needs no `place`. */
let rearranged = 0;

/** For the hooks: the component that runs, the number of its next hook, and work that waits for the document. */
export const drawing = {
  /** @type {Drawn | null} */
  component: null,
  hook: 0,
  /** @type {(() => void)[]} */
  refs: [],
  /** @type {(() => void)[]} */
  effects: [],
};

/**
 * @template {Props} P
 * @param {string | Component<P>} type
 * @param {(Omit<P, "children"> & { key?: unknown, children?: any }) | null} [props]
 * @param {...Child} children
 * @returns {VNode}
 */
export function h(type, props, ...children) {
  const { key, ...rest } = /** @type {Props} */ (props ?? {});
  if (children.length) rest.children = children.length === 1 ? children[0] : children;
  return { type, props: rest, key: key ?? undefined };
}

/** @param {{ children?: Child }} props */
export const Fragment = (props) => props.children;

/**
 * Like a key, a new `of` gives all components inside a fresh state. But their elements stay, except for fields.
 * @type {Component<{ of: unknown, children?: Child }>}
 */
export const Scope = (props) => props.children;

/**
 * While `isAsleep`, the components inside keep their state and their elements, but their effects end, and no signal
 * draws them. They catch up when they wake. One `Sleep` cannot be inside another.
 * @type {Component<{ isAsleep: boolean, children?: Child }>}
 */
export const Sleep = (props) => props.children;

/** @param {Props} old @param {Props} next */
function sameProps(old, next) {
  for (const name in old) if (!(name in next)) return false;
  for (const name in next) if (!Object.is(old[name], next[name])) return false;
  return true;
}

/**
 * A component that its parent does not draw again while its props stay the same.
 * @template {Props} P
 * @param {(props: P) => Child} component
 * @param {(old: P, next: P) => boolean} [same]
 * @returns {Component<P>}
 */
export function memo(component, same = sameProps) {
  return Object.assign((/** @type {P} */ props) => component(props), { same });
}

/** Reports an error as uncaught, and goes on. @param {() => unknown} work */
export function guarded(work) {
  try {
    work();
  } catch (error) {
    reportError(error);
  }
}

/** Like `guarded`, and tells the nearest error boundary from `parent` upwards. @param {Drawn | null} parent @param {() => unknown} work */
function bounded(parent, work) {
  try {
    work();
  } catch (error) {
    reportError(error);
    while (parent && !parent.onError) parent = parent.parent;
    parent?.onError?.(error);
  }
}

/** @param {any} ref @param {unknown} value */
function setRef(ref, value) {
  if (typeof ref === "function") guarded(() => ref(value));
  else if (ref) ref.current = value;
}

/** @param {Child} child @returns {VNode | null} */
function vnodeOf(child) {
  if (child === null || child === undefined || typeof child === "boolean" || child === "") return null;
  if (Array.isArray(child)) return { type: Fragment, props: { children: child }, key: undefined };
  if (typeof child === "object" && "props" in child) return child;
  return { type: TEXT, props: { text: String(child) }, key: undefined };
}

/** @param {Drawn} drawn @returns {Drawn} */
const hostOf = (drawn) => (drawn.node || !drawn.parent ? drawn : hostOf(drawn.parent));

/** @param {Drawn} drawn @param {Node[]} nodes */
function nodesIn(drawn, nodes = []) {
  for (const kid of drawn.kids) {
    if (kid?.node) nodes.push(kid.node);
    else if (kid) nodesIn(kid, nodes);
  }
  return nodes;
}

/** Orders the children of an element. It moves few of them, because a moved one loses its focus. @param {Drawn} host */
function place(host) {
  const nodes = nodesIn(host);
  if (!host.node.firstChild) {
    for (const node of nodes) host.node.insertBefore(node, null);
    return;
  }

  const own = new Set(nodes);
  let next = host.node.firstChild;
  for (const node of nodes) {
    while (next && !own.has(next)) next = next.nextSibling;
    if (next && next !== node && next.nextSibling === node) next = node;
    if (next === node) next = node.nextSibling;
    else host.node.insertBefore(node, next);
    own.delete(node);
  }
}

/** @param {Drawn} drawn */
function endEffects({ hooks = [] }) {
  for (const hook of hooks) {
    const { cleanup } = hook;
    hook.cleanup = undefined;
    if (typeof cleanup === "function") guarded(() => cleanup());
  }
}

/** Forgets all state in a tree. @param {Drawn} drawn */
function renew(drawn) {
  for (const kid of drawn.kids) if (kid) renew(kid);
  // No new child matches this key.
  if (FIELDS.has(drawn.node?.localName)) drawn.vnode = { ...drawn.vnode, key: Symbol() };
  if (!drawn.reader) return;

  endEffects(drawn);
  drawn.hooks = drawn.onError = undefined;
  schedule(drawn);
}

/** It visits no element, so it is quick also for a long list. @param {Sleeper} sleeper @param {boolean} isAsleep */
function setAsleep(sleeper, isAsleep) {
  if (sleeper.isAsleep === isAsleep) return;
  sleeper.isAsleep = isAsleep;

  if (isAsleep) {
    sleeper.active.forEach(endEffects);
    for (const drawn of due) if (drawn.sleeper === sleeper && due.delete(drawn)) schedule(drawn);
  } else {
    sleeper.late.forEach(schedule);
    for (const { hooks = [] } of sleeper.active) for (const { resume } of hooks) resume?.();
  }
}

/** @param {Drawn} drawn @param {boolean} isTop */
function remove(drawn, isTop = true) {
  drawn.isGone = true;
  if (drawn.reader) {
    for (const set of [due, drawn.sleeper?.late, drawn.sleeper?.active]) set?.delete(drawn);
    release(drawn.reader);
  }
  endEffects(drawn);
  for (const kid of drawn.kids) if (kid) remove(kid, isTop && !drawn.node);
  if (drawn.node) setRef(drawn.vnode.props.ref, null);
  if (isTop) drawn.node?.remove();
}

/**
 * Gives the old child that each new one continues, and removes the others. Without a key, the place decides.
 * @param {(Drawn | null)[]} old @param {(VNode | null)[]} vnodes
 */
function match(old, vnodes) {
  // Most drawings keep each child in its place, and need no tables.
  const stays = (/** @type {VNode | null} */ vnode, /** @type {number} */ index) =>
    old[index]?.vnode.type === vnode?.type && old[index]?.vnode.key === vnode?.key;
  if (old.length === vnodes.length && vnodes.every(stays)) return old;

  rearranged += 1;
  const left = new Set(old);
  const keyed = new Map(old.filter((kid) => kid?.vnode.key !== undefined).map((kid) => [kid?.vnode.key, kid]));
  const matches = vnodes.map((vnode, index) => {
    const kid = vnode?.key === undefined ? old[index] : keyed.get(vnode.key);
    return kid && kid.vnode.type === vnode?.type && kid.vnode.key === vnode.key && left.delete(kid) ? kid : null;
  });
  for (const kid of left) if (kid) remove(kid);
  return matches;
}

/** @param {Drawn} parent @param {Child} children */
function drawKids(parent, children) {
  const vnodes = Array.isArray(children) ? children.map(vnodeOf) : [vnodeOf(children)];
  const matches = parent.kids.length ? match(parent.kids, vnodes) : [];
  if (!parent.kids.length && vnodes.some(Boolean)) rearranged += 1;
  parent.kids = vnodes.map((vnode, index) => {
    if (!vnode) return null;
    const kid = matches[index] ?? { vnode, parent, depth: parent.depth + 1, kids: [], sleeper: parent.sleeper };
    bounded(parent, () => draw(kid, vnode, matches[index]?.vnode));
    return kid;
  });
}

/** @param {Drawn} drawn @param {VNode} vnode @param {VNode | undefined} old */
function draw(drawn, vnode, old) {
  const { type, props } = vnode;
  drawn.vnode = vnode;
  if (type === Scope && old && old.props.of !== props.of) renew(drawn);
  if (type === Sleep) {
    drawn.sleeper ??= { isAsleep: false, late: new Set(), active: new Set() };
    setAsleep(drawn.sleeper, props.isAsleep);
  }
  if (type === Fragment || type === Scope || type === Sleep) return drawKids(drawn, props.children);
  if (typeof type === "function") {
    if (!old || due.has(drawn) || !(old === vnode || type.same?.(old.props, props))) run(drawn);
  } else if (type === TEXT) {
    if (!old) drawn.node = document.createTextNode(props.text);
    else if (old.props.text !== props.text) drawn.node.data = props.text;
  } else if (old !== vnode) {
    if (!drawn.node) {
      const outer = hostOf(drawn).node;
      const isSvg = type === "svg" || (outer.namespaceURI === SVG && outer.localName !== "foreignObject");
      drawn.node = isSvg ? document.createElementNS(SVG, type) : document.createElement(type);
    }
    writeAttributes(drawn.node, props, old?.props ?? {});
    const before = rearranged;
    drawKids(drawn, props.children);
    if (rearranged !== before) place(drawn);
    writeLive(drawn.node, props);
    if (props.ref === old?.props.ref) return;
    setRef(old?.props.ref, null);
    drawing.refs.push(() => drawn.isGone || setRef(props.ref, drawn.node));
  }
}

/** A component that throws shows nothing, until its props or its signals change. @param {Drawn} drawn */
function run(drawn) {
  const component = /** @type {Component<Props>} */ (drawn.vnode.type);
  const reader = drawn.reader ??= { sources: new Set(), notify: () => schedule(drawn), sleeper: drawn.sleeper };
  const before = drawing.effects.length;
  due.delete(drawn);
  drawn.sleeper?.late.delete(drawn);
  Object.assign(drawing, { component: drawn, hook: 0 });
  /** @type {Child} */
  let children = null;
  bounded(drawn.parent, () => children = track(reader, () => component(drawn.vnode.props)));
  drawing.component = null;
  // The effects of children run before those of their parent.
  const effects = drawing.effects.splice(before);
  drawKids(drawn, children);
  drawing.effects.push(...effects);
}

function commit() {
  for (const work of [...drawing.refs.splice(0), ...drawing.effects.splice(0)]) guarded(work);
}

/** @param {Drawn} drawn */
export function schedule(drawn) {
  if (drawn.isGone) return;
  if (drawn.sleeper?.isAsleep) {
    drawn.sleeper.late.add(drawn);
    if (drawn.reader) release(drawn.reader);
    return;
  }

  if (!due.size) queueMicrotask(flush);
  due.add(drawn);
}

let isFlushing = false;

/** Draws now what waits for its microtask. */
export function flush() {
  if (isFlushing) return;
  isFlushing = true;
  for (let round = 0; due.size; round += 1) {
    if (round === 100) {
      due.clear();
      // deno-lint-ignore texts/untranslated
      reportError(new Error("A component changes its own state each time that it is drawn."));
    }
    for (const drawn of [...due].sort((a, b) => a.depth - b.depth)) {
      if (!due.has(drawn)) continue;
      const before = nodesIn(drawn);
      untracked(() => run(drawn));
      if (nodesIn(drawn).some((node, index) => node !== before[index])) guarded(() => place(hostOf(drawn)));
    }
    untracked(commit);
  }
  isFlushing = false;
}

/**
 * Draws into `parent`, and continues what an earlier call drew there. `null` removes it. Other children stay.
 * @param {Child} child
 * @param {Element} parent
 */
export function render(child, parent) {
  const root = roots.get(parent) ?? { vnode: h("root"), parent: null, depth: 0, kids: [], node: parent };
  roots.set(parent, root);
  // The cleanup of an effect may call this function while another tree is half drawn.
  const outer = { ...drawing };
  Object.assign(drawing, { refs: [], effects: [] });
  untracked(() => {
    drawKids(root, [child]);
    place(root);
    commit();
  });
  Object.assign(drawing, outer);
}
