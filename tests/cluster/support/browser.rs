//! A headless Chromium, driven over WebDriver (a W3C protocol of JSON over HTTP). The tests are in `page.rs`.

use super::element::Element;
use super::gate::{self, eventually};
use super::http::{Client, Request};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use tempfile::TempDir;

/// The browser must not contact other machines.
const ARGUMENTS: &[&str] = &[
    "--headless=new",
    "--no-sandbox",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
    // The browser's own controls are web pages, which take most of the CPU time of a start.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,PreloadTopChromeWebUI,InitialWebUI,WebUIReloadButton",
    "--hide-scrollbars",
    "--enable-precise-memory-info",
    "--host-resolver-rules=MAP localhost 127.0.0.1 , MAP * ~NOTFOUND , EXCLUDE 127.*",
];

// WebDriver's codes of keys that type no character.
pub const TAB: char = '\u{e004}';
pub const ENTER: char = '\u{e007}';
pub const ESCAPE: char = '\u{e00c}';
pub const ARROW_UP: char = '\u{e013}';
pub const ARROW_DOWN: char = '\u{e015}';

/// A modifier for `key_with`.
pub const SHIFT: u8 = 8;

/// A promise for the end of the next frame, in which the page measures its lists. A hidden page has no frames.
pub const NEXT_FRAME: &str =
    "new Promise((done) => document.hidden ? done() : requestAnimationFrame(() => setTimeout(done)))";

/// The size of a window in pixels, and its colour scheme.
#[derive(Clone, Copy, Debug)]
pub struct Look {
    pub width: u32,
    pub height: u32,
    pub is_dark: bool,
}

pub const LAPTOP: Look = Look { width: 1_280, height: 800, is_dark: false };
pub const PHONE: Look = Look { width: 390, height: 800, is_dark: false };

/// The path of another browser, from a variable of the environment.
pub fn program(variable: &str) -> String {
    std::env::var(variable).unwrap_or_else(|_| panic!("{variable} is not set: see CONTRIBUTING.md"))
}

/// A browser with its own profile. It is closed on drop.
pub struct Browser {
    client: Client,
    session: String,
    driver: Child,
    // Dropped after the browser has ended.
    _profile: TempDir,
}

impl Browser {
    pub fn start(look: Look) -> Self {
        Self::start_with(look, &[])
    }

    /// `more` are further arguments of Chromium.
    pub fn start_with(look: Look, more: &[&str]) -> Self {
        let mut browser = Self::drive(Command::new("chromedriver"), |profile| {
            let size = format!("--window-size={},{}", look.width, look.height);
            let folder = format!("--user-data-dir={}", profile.display());
            let arguments: Vec<_> =
                ARGUMENTS.iter().chain(more).copied().chain([size.as_str(), folder.as_str()]).collect();
            json!({
                "browserName": "chrome",
                "goog:chromeOptions": { "args": arguments },
                "goog:loggingPrefs": { "browser": "ALL" },
            })
        });
        browser.look_like(look);
        browser
    }

    /// Starts any WebDriver server, and a session in it. `capabilities` gets the folder for the profile.
    pub fn drive(mut command: Command, capabilities: impl FnOnce(&Path) -> Value) -> Self {
        let address = gate::free_address();
        command.arg(format!("--port={}", address.port()));
        let driver = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        let driver = driver.unwrap_or_else(|error| panic!("{command:?}: {error}: install the browser and its driver"));
        let profile = TempDir::with_prefix("lockstep-browser-").expect("a folder for the profile");
        let wanted = json!({ "capabilities": { "alwaysMatch": capabilities(profile.path()) } });
        let client = Client::new(address).with_timeout(gate::WIDE);
        let mut browser = Self { client, session: String::new(), driver, _profile: profile };
        eventually("a ready driver", || {
            let ready = Client::new(address).get("/status").ok()?.json["value"]["ready"].as_bool();
            ready.filter(|is_ready| *is_ready)
        });
        let session = browser.ask("POST", "", &wanted);
        browser.session = format!("/{}", session["sessionId"].as_str().expect("a session"));
        browser
    }

    /// A headless window has no size below 500 pixels, and no colour scheme: both are emulated.
    pub fn look_like(&mut self, look: Look) {
        let metrics =
            json!({ "width": look.width, "height": look.height, "deviceScaleFactor": 1, "mobile": look.width < 500 });
        self.devtools("Emulation.setDeviceMetricsOverride", &metrics);
        let scheme = if look.is_dark { "dark" } else { "light" };
        let feature = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        self.devtools("Emulation.setEmulatedMedia", &feature);
    }

    /// Sends a WebDriver command of this session.
    pub fn ask(&mut self, method: &str, path: &str, body: &Value) -> Value {
        self.try_to_ask(method, path, body).unwrap_or_else(|error| panic!("{method} {path} {body}: {error}"))
    }

    fn try_to_ask(&mut self, method: &str, path: &str, body: &Value) -> Result<Value, Value> {
        let path = format!("/session{}{path}", self.session);
        let request = Request::with_body(method, &path, body);
        let mut reply = self.client.send(&request).unwrap_or_else(|error| panic!("chromedriver: {path}: {error}"));
        if reply.status == 200 { Ok(reply.json["value"].take()) } else { Err(reply.json["value"]["message"].take()) }
    }

    /// Runs a command of the developer tools.
    pub fn devtools(&mut self, command: &str, parameters: &Value) -> Value {
        self.ask("POST", "/goog/cdp/execute", &json!({ "cmd": command, "params": parameters }))
    }

    /// Opens an address, and waits until it is loaded.
    pub fn open(&mut self, url: &str) {
        self.ask("POST", "/url", &json!({ "url": url }));
    }

    /// Runs a script in the page, and returns what the script returns.
    pub fn run(&mut self, script: &str) -> Value {
        self.ask("POST", "/execute/sync", &json!({ "script": script, "args": [] }))
    }

    /// Waits until the script returns a value other than null, undefined or false.
    /// A script that fails runs again: its elements may not exist yet, or the page may be loading.
    pub fn until(&mut self, what: &str, script: &str) -> Value {
        let mut last_error = Value::Null;
        eventually(what, || match self.try_to_ask("POST", "/execute/sync", &json!({ "script": script, "args": [] })) {
            Ok(Value::Null | Value::Bool(false)) => None,
            Ok(value) => Some(value),
            Err(error) => {
                if error != last_error {
                    println!("{what}: {error}");
                }
                last_error = error;
                None
            }
        })
    }

    /// Waits until the page has the element, and returns its visible text.
    pub fn wait_for(&mut self, element: impl Into<Element>) -> String {
        let element = element.into().to_string();
        let text = self.until(&element, &format!(r#"const one = {element}; return one && (one.innerText ?? "")"#));
        text.as_str().expect("a text").to_owned()
    }

    /// Waits until the page lacks the element.
    pub fn wait_for_no(&mut self, element: impl Into<Element>) {
        let element = element.into().to_string();
        self.until(&format!("no {element}"), &format!("return !({element})"));
    }

    /// Waits for the element, and clicks it from a script. That reaches a hidden button, too, and moves no focus.
    pub fn click(&mut self, element: impl Into<Element>) {
        let element = element.into().to_string();
        self.until(&element, &format!("const one = {element}; one?.click(); return Boolean(one)"));
    }

    /// Waits until nothing covers the middle of the element, and clicks there with the mouse.
    /// A list ignores a click just after it has moved, so this also waits for that time.
    pub fn click_with_mouse(&mut self, element: impl Into<Element>) {
        let element = element.into().to_string();
        let middle = format!(
            r#"return ({NEXT_FRAME}).then(() => {{
              const one = {element};
              const {{ left, top, width, height }} = one?.getBoundingClientRect() ?? {{}};
              const [x, y] = [left + width / 2, top + height / 2].map(Math.round);
              const isReady = width > 0 && one.contains(document.elementFromPoint(x, y)) && !one.closest("[data-moved]");
              return isReady && {{ type: "pointerMove", x, y }};
            }})"#
        );
        let to_middle = self.until(&element, &middle);
        let [down, up] = ["pointerDown", "pointerUp"].map(|kind| json!({ "type": kind, "button": 0 }));
        let mouse = json!({ "type": "pointer", "id": "mouse", "actions": [to_middle, down, up] });
        self.ask("POST", "/actions", &json!({ "actions": [mouse] }));
    }

    /// Waits for a field, replaces its text, and presses Enter.
    pub fn fill(&mut self, field: impl Into<Element>, text: &str) {
        let field = field.into().to_string();
        let select = format!("const one = {field}; one?.focus(); one?.select(); return document.activeElement === one");
        self.until(&field, &select);
        self.type_keys(&format!("{text}{ENTER}"));
    }

    /// Returns when the new page is loaded, so that no later check sees the old one.
    pub fn reload(&mut self) {
        self.ask("POST", "/refresh", &json!({}));
    }

    /// Types into the element that has the focus.
    pub fn type_keys(&mut self, text: &str) {
        let keys = text.chars().flat_map(|key| ["keyDown", "keyUp"].map(|kind| json!({ "type": kind, "value": key })));
        let actions = json!({ "actions": [{ "type": "key", "id": "keys", "actions": keys.collect::<Vec<_>>() }] });
        self.ask("POST", "/actions", &actions);
    }

    /// A card ignores keys for half a second after it has got a message, or has inherited the focus.
    /// This waits for the messages of all cards, and then moves the page's clock past that time.
    pub fn read_cards(&mut self) {
        self.wait_for("main:has([data-testid=item]):not(:has([data-testid=item] [role=progressbar]))");
        self.run(&format!("return {NEXT_FRAME}"));
        self.run("const now = performance.now.bind(performance); performance.now = () => now() + 500");
    }

    /// Presses a key in Chromium, with modifiers such as `SHIFT`.
    pub fn key_with(&mut self, modifiers: u8, key: &str, code: u32) {
        let text = if key == "Enter" { "\r" } else { "" };
        let event = json!({ "type": "keyDown", "modifiers": modifiers, "key": key, "windowsVirtualKeyCode": code, "text": text });
        self.devtools("Input.dispatchKeyEvent", &event);
    }

    /// The console entries since the last call, except those of the browser's own pages, such as its new tab.
    pub fn console(&mut self) -> Vec<String> {
        let entries = self.ask("POST", "/se/log", &json!({ "type": "browser" }));
        let is_ours = |entry: &&Value| !entry["message"].as_str().is_some_and(|text| text.starts_with("chrome://"));
        let entries = entries.as_array().expect("a list").iter().filter(is_ours);
        entries.map(|entry| format!("{}: {}", entry["level"], entry["message"])).collect()
    }

    /// Saves a screenshot.
    pub fn picture(&mut self, path: &Path) {
        let picture = self.ask("GET", "/screenshot", &Value::Null);
        let bytes = BASE64_STANDARD.decode(picture.as_str().expect("a picture")).expect("base 64");
        std::fs::write(path, bytes).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Chromium is a child of the driver, which ends it with the session.
        let path = format!("/session{}", self.session);
        let _ = Client::new(self.client.address())
            .with_timeout(Duration::from_secs(10))
            .send(&Request::new("DELETE", &path));
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}
