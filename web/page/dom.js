// Makes elements. Texts become text nodes, so nothing that users write is ever read as HTML.

const PROPERTIES = new Set(["value", "disabled", "checked", "hidden"]);

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (PROPERTIES.has(name)) element[name] = value;
    else if (value !== undefined && value !== null && value !== false) {
      element.setAttribute(name, value === true ? "" : value);
    }
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  return element;
}

export function h(name, attributes, ...children) {
  return fill(document.createElement(name), attributes, children);
}

export function svg(name, attributes, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);
}

// Replaces the children. Those that remain keep their focus, selection and animations.
export function arrange(parent, children) {
  const kept = new Set(children);
  for (const child of [...parent.childNodes]) if (!kept.has(child)) child.remove();
  let next = parent.firstChild;
  for (const child of children) {
    if (child === next) next = next.nextSibling;
    else parent.insertBefore(child, next);
  }
}

// A dialog that gives the focus back when it closes. The key that closes it has no other effect.
export function dialog(testid, label, ...children) {
  const before = document.activeElement;
  // The message keeps its toolbar, because a hidden button could not take the focus back.
  const opener = before?.closest(".message");
  opener?.classList.add("opener");
  const element = h("dialog", { "data-testid": testid, "aria-label": label }, ...children);
  element.addEventListener("keydown", (event) => event.stopPropagation());
  // A click beside the dialog closes it. Clicks on its edge, and selections that end outside, do not.
  let isOutside = false;
  element.addEventListener("pointerdown", ({ target, clientX: x, clientY: y }) => {
    const box = element.getBoundingClientRect();
    isOutside = target === element && (x < box.left || x > box.right || y < box.top || y > box.bottom);
  });
  element.addEventListener("click", ({ target }) => target === element && isOutside && element.close());
  element.addEventListener("close", () => {
    element.remove();
    if (before?.isConnected) before.focus();
    opener?.classList.remove("opener");
  });
  document.body.append(element);
  element.showModal();
  return element;
}

// A text of the API that stands alone begins with a capital letter.
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

const clock = new Intl.DateTimeFormat(undefined, { hour: "2-digit", minute: "2-digit" });
const day = new Intl.DateTimeFormat(undefined, { weekday: "long", day: "numeric", month: "long" });
const dayOfYear = new Intl.DateTimeFormat(undefined, { day: "numeric", month: "long", year: "numeric" });
const whole = new Intl.DateTimeFormat(undefined, { dateStyle: "long", timeStyle: "medium" });

export const showClock = (at) => clock.format(at);
export const showWhole = (at) => whole.format(at);

export function showDay(moment) {
  const at = new Date(moment);
  const days = Math.round((new Date().setHours(12, 0, 0, 0) - new Date(at).setHours(12, 0, 0, 0)) / 86_400_000);
  if (days === 0) return "Today";
  if (days === 1) return "Yesterday";
  return (new Date(at).getFullYear() === new Date().getFullYear() ? day : dayOfYear).format(at);
}

// The time if it was today, else the day.
export const showSince = (moment) => (showDay(moment) === "Today" ? showClock(new Date(moment)) : showDay(moment));

// Asks before something is lost. The button has the name of the action.
export function confirmed(question, action) {
  return new Promise((answer) => {
    const element = dialog("confirm", question, h("p", null, question));
    const done = (is) => () => {
      answer(is);
      element.close();
    };
    element.append(
      h("div", { class: "row" }, [
        h("button", { type: "button", class: "primary", onclick: done(true) }, action),
        h("button", { type: "button", onclick: done(false) }, "Cancel"),
      ]),
    );
    element.addEventListener("close", () => answer(false));
  });
}
