//! A flag of `lockstep serve` beats the variable of its setting.

use crate::support::gate::{self, eventually};
use crate::support::process::Process;
use crate::support::site::Site;
use std::fs;
use std::net::TcpStream;

fn serve(site: &Site, name: &str, flags: &[&str], variables: &[(&str, &str)]) -> Process {
    let dir = site.path("server").display().to_string();
    let mut server = Process::new(name, &site.path(""), &[&["serve", "--dir", &dir], flags].concat());
    for (name, value) in variables {
        server.set_variable(name, value);
    }
    server.start();

    eventually("the server serves", || {
        assert!(server.is_running(), "{}", server.lines());
        server.lines().contains("Lockstep serves").then_some(())
    });
    server
}

#[test]
fn a_flag_beats_its_variable_and_a_later_start_names_the_variable() {
    let site = Site::empty(1);
    let (host, backups) = (site.host(1), site.path("backups").display().to_string());
    let [listen, other] = [(); 2].map(|()| gate::free_address().to_string());
    let variables = [
        ("LOCKSTEP__BACKUP__DIR", ""),
        ("LOCKSTEP__GATEWAY__URL", "https://old.test"),
        ("LOCKSTEP__GATEWAY__LISTEN", other.as_str()),
    ];

    // The second start changes nothing in the file.
    let flags = ["chat.test", "--proxy", "127.0.0.1", "--listen", &listen, "--backups", &backups, "--address", &host];
    for name in ["first", "second"] {
        let mut server = serve(&site, name, &flags, &variables);
        let printed = server.lines();
        assert!(printed.contains("https://chat.test") && !printed.contains("old.test"), "{printed}");
        assert!(!printed.contains("overrides"), "{printed}");
        assert!(TcpStream::connect(&listen).is_ok() && TcpStream::connect(&other).is_err());

        let is_backup = |file: fs::DirEntry| file.path().extension().is_some_and(|ending| ending == "backup");
        eventually("a backup", || fs::read_dir(&backups).ok()?.flatten().any(is_backup).then_some(()));
        server.stop();
    }

    let printed = serve(&site, "third", &[], &variables).lines();
    for (variable, _) in variables {
        assert!(printed.contains(&format!("variable {variable} overrides")), "{printed}");
    }
}
