//! The build script of the program. It lets the linker shrink a build of the profile `release`.
//!
//! That build has 300,000 functions, of which many are equal. Not every linker and C library knows the flags for this,
//! so each flag must first pass a trial.

use std::env;
use std::path::Path;
use std::process::{Command, Stdio};

const FLAGS: [&str; 2] = ["-Wl,--icf=all", "-Wl,-z,pack-relative-relocs"];

fn variable(name: &str) -> String {
    env::var(name).unwrap_or_default()
}

fn succeeds(command: &mut Command) -> bool {
    command.stderr(Stdio::null()).status().is_ok_and(|status| status.success())
}

/// Whether an empty program links with this flag, and then runs.
fn works(flag: &str) -> bool {
    let program = Path::new(&variable("OUT_DIR")).join("trial");
    let source = program.with_extension("rs");

    let mut compile = Command::new(variable("RUSTC"));
    compile.arg(&source).arg("-o").arg(&program).arg(format!("-Clink-arg={flag}"));
    compile.args(variable("CARGO_ENCODED_RUSTFLAGS").split('\x1f').filter(|flag| !flag.is_empty()));
    if let Ok(linker) = env::var("RUSTC_LINKER") {
        compile.arg(format!("-Clinker={linker}"));
    }

    std::fs::write(&source, "fn main() {}").is_ok() && succeeds(&mut compile) && succeeds(&mut Command::new(&program))
}

fn main() {
    println!("cargo::rerun-if-changed=src/link.rs");

    // `dist` is small anyway, and a backtrace of `dev` should name the right one of two equal functions.
    let is_release = variable("PROFILE") == "release" && variable("OPT_LEVEL") == "0";
    if is_release && variable("HOST") == variable("TARGET") {
        for flag in FLAGS.into_iter().filter(|flag| works(flag)) {
            println!("cargo::rustc-link-arg-bins={flag}");
        }
    }
}
