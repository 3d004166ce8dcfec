//! Ways to name an element of the page, for `click`, `fill` and `wait_for` of a browser.

use std::fmt::{self, Display, Formatter};

/// A JavaScript expression that gives the element, or nothing while the page lacks it. A string is a CSS selector.
#[derive(Clone, Debug)]
pub struct Element(String);

impl From<&str> for Element {
    fn from(selector: &str) -> Self {
        css(selector)
    }
}

impl Display for Element {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl Element {
    /// The element, once its visible text contains this one.
    pub fn showing(self, text: &str) -> Self {
        Self(format!("[{self}].find((one) => one?.innerText.includes({text:?}))"))
    }

    /// The button with this label in the toolbar of this message.
    pub fn tool(self, label: &str) -> Self {
        let buttons = format!(r#"[...{self}?.querySelectorAll(".toolbar button") ?? []]"#);
        Self(format!("({POINT_AT_MESSAGES}, {buttons}.find((one) => one.textContent === {label:?}))"))
    }
}

/// A script that moves the pointer over the messages. Only then do they draw their toolbars.
pub const POINT_AT_MESSAGES: &str = r#"document.querySelectorAll("[data-testid=message]")
    .forEach((row) => row.dispatchEvent(new PointerEvent("pointerenter")))"#;

/// The first match of a selector.
pub fn css(selector: &str) -> Element {
    Element(format!("document.querySelector({selector:?})"))
}

/// The last match of a selector.
pub fn last(selector: &str) -> Element {
    Element(format!("[...document.querySelectorAll({selector:?})].at(-1)"))
}

/// The first match of a selector with this text or accessible name, in the topmost dialog if there is one.
pub fn named(selector: &str, name: &str) -> Element {
    let within = r#"([...document.querySelectorAll("dialog")].at(-1) ?? document)"#;
    let is_named = format!("one.innerText.trim() === {name:?} || one.ariaLabel === {name:?}");
    Element(format!("[...{within}.querySelectorAll({selector:?})].find((one) => {is_named})"))
}

/// A button, a link that looks like one, or an item of a menu.
pub fn button(name: &str) -> Element {
    named("button, a.button, [role=menuitem]", name)
}

/// A field of the form with this `data-testid`.
pub fn field(form: &str, name: &str) -> Element {
    css(&format!("[data-testid={form}] [name={name}]"))
}

/// For an element that no selector can name.
pub fn script(expression: &str) -> Element {
    Element(expression.to_owned())
}
