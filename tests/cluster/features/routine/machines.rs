//! Whole servers of `lockstep serve` and `lockstep join`, each at a loopback address of its own.

use crate::support::site::{Ended, Site};

pub struct Machines {
    pub site: Site,
}

pub fn name(machine: u8) -> String {
    format!("machine-{machine}")
}

impl Machines {
    /// Starts nothing.
    pub fn new(count: u8) -> Self {
        Self { site: Site::empty(2 * usize::from(count)) }
    }

    pub fn ready(count: u8) -> Self {
        let mut machines = Self::new(count);
        machines.launch(1, &["serve"]);
        for machine in 2..=count {
            machines.join(machine);
        }
        machines
    }

    pub fn path(&self, name: &str) -> String {
        self.site.path(name).display().to_string()
    }

    /// Waits until the machine serves.
    pub fn launch(&mut self, machine: u8, command: &[&str]) {
        let dir = self.path(&name(machine));
        let host = self.site.host(machine);
        let listen = format!("{host}:8080");

        self.site
            .launch(&name(machine), &[command, &["--dir", &dir, "--address", &host, "--listen", &listen]].concat());
        self.site.wait_for_line(&name(machine), &["Lockstep serves"]);
    }

    pub fn join_code(&self) -> String {
        let printed = self.on(1, &["join-code"]);
        let code = printed.is(0, &[]).lines().find_map(|line| line.strip_prefix("  sudo lockstep service join "));
        code.expect("a code").to_owned()
    }

    pub fn join(&mut self, machine: u8) {
        self.launch(machine, &["join", &self.join_code()]);
    }

    /// Starts a stopped machine, without a wait.
    pub fn start(&mut self, machine: u8) {
        self.site.launch(&name(machine), &["serve", "--dir", &self.path(&name(machine))]);
    }

    pub fn stop(&mut self, machine: u8) {
        self.site.process(&name(machine)).stop();
    }

    pub fn on(&self, machine: u8, command: &[&str]) -> Ended {
        self.site.run(&[command, &["--config", &format!("{}/lockstep.toml", name(machine))]].concat())
    }

    pub fn wait_for_status(&self, machine: u8, code: i32, parts: &[&str]) {
        self.site.wait_for(
            &["status", "--details", "--config", &format!("{}/lockstep.toml", name(machine))],
            code,
            parts,
        );
    }
}
