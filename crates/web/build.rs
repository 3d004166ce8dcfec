//! Lists the files of `app/`, so that the compiler puts them into the program.

#[path = "src/folder.rs"]
mod folder;

use std::error::Error;
use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=app");
    let mut list = String::from("&[\n");
    for (name, _) in folder::files(Path::new("app"))? {
        writeln!(list, r#"({name:?}, include_bytes!(concat!(env!("CARGO_MANIFEST_DIR"), "/app/", {name:?}))),"#)?;
    }
    Ok(fs::write(Path::new(&env::var("OUT_DIR")?).join("files.rs"), list + "]")?)
}
