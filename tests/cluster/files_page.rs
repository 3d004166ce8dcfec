//! Files on the web page, in two browsers at two gateways.

use super::browser::{Browser, LAPTOP, Look};
use super::harness::{Cluster, DEMO, Plan};
use super::page::{enter, pictures};
use super::people_page::{button, click};

/// Makes a picture, and hands it to the page in one of the ways in which people do.
fn attach(browser: &mut Browser, way: &str) {
    browser.run(&format!(
        r##"const canvas = document.createElement("canvas");
        [canvas.width, canvas.height] = [1200, 800];
        const pen = canvas.getContext("2d");
        for (let i = 0; i < 24; i += 1) {{
          pen.fillStyle = `hsl(${{i * 15}} 60% 55%)`;
          pen.fillRect(i * 50, 0, 50, 800);
        }}
        canvas.toBlob((blob) => {{
          const given = new DataTransfer();
          given.items.add(new File([blob], "colours.png", {{ type: "image/png" }}));
          {way}
        }})"##
    ));
}

const DROP: &str = r#"document.querySelector("main").dispatchEvent(new DragEvent("drop", { dataTransfer: given, bubbles: true, cancelable: true }))"#;
const PASTE: &str = r#"document.querySelector("[data-testid=composer]").dispatchEvent(new ClipboardEvent("paste", { clipboardData: given, bubbles: true, cancelable: true }))"#;
const CHOOSE: &str = r#"const field = document.querySelector("[data-testid=files]"); field.files = given.files; field.dispatchEvent(new Event("change"))"#;

const UPLOADED: &str = r#"const row = document.querySelector("[data-testid=attachment]"); return Boolean(row) && !row.querySelector("progress")"#;

fn images(count: u32) -> String {
    format!(
        r#"const all = [...document.querySelectorAll("[data-testid=message][data-state=stored] [data-testid=file] img")];
        all.forEach((one) => (one.loading = "eager"));
        return all.length === {count} && all.every((one) => one.complete && one.naturalWidth === 1200)"#
    )
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_image_is_attached_in_three_ways_and_shown_on_both_sides() {
    let mut cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, ..DEMO });
    assert_eq!(cluster.post("general", "hello").status, 201);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(Look { width: 390, height: 800, is_dark: true }));
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    enter(&mut bob, cluster.client_ports[1], "bob", "general");
    for (way, count) in [(DROP, 1), (PASTE, 2), (CHOOSE, 3)] {
        attach(&mut ada, way);
        ada.until("the upload", UPLOADED);
        if count == 1 {
            ada.picture(&pictures().join("attachment.png"));
        }
        click(&mut ada, "send", &button("Send"));
        ada.until("the image", &images(count));
    }
    bob.until("the images", &images(3));
    ada.picture(&pictures().join("images.png"));
    bob.picture(&pictures().join("images-phone.png"));
    ada.reload();
    ada.until("the same after a reload", &images(3));

    // The gateway dies during an upload. The page goes on once it is back.
    ada.run(
        r#"const given = new DataTransfer();
        given.items.add(new File([new Uint8Array(10 * 1024 * 1024).fill(65)], "plan.txt"));
        const field = document.querySelector("[data-testid=files]");
        field.files = given.files;
        field.dispatchEvent(new Event("change"))"#,
    );
    cluster.gateways[0].kill();
    cluster.gateways[0].start();
    ada.until("the upload", UPLOADED);
    click(&mut ada, "send", &button("Send"));
    let plan = r#"return [...document.querySelectorAll("[data-testid=file] a.file")].filter((one) => one.innerText.startsWith("plan.txt")).length === 1"#;
    ada.until("the plan", plan);
    bob.until("the plan, once", plan);
    let is_left_to_the_browser = r#"let is; addEventListener("click", (event) => { is = !event.defaultPrevented; event.preventDefault(); });
        document.querySelector("a.file").click(); return is"#;
    assert_eq!(bob.run(is_left_to_the_browser), true, "a click downloads the file");
}
