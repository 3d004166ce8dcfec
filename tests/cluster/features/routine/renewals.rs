//! The renewal of a certificate that the operator gave to the first machine.

use super::machines::Machines;
use crate::support::gate::eventually;
use crate::support::http::Client;

/// Writes a new certificate and its key. Returns the time of its end.
fn renew(machines: &Machines, begin_year: i32) -> i64 {
    let mut parameters = rcgen::CertificateParams::new(["localhost".to_owned()]).expect("parameters");
    parameters.not_before = rcgen::date_time_ymd(begin_year, 1, 1);
    parameters.not_after = rcgen::date_time_ymd(begin_year + 100, 1, 1);
    let key = rcgen::KeyPair::generate().expect("a key");
    let chain = parameters.self_signed(&key).expect("a certificate");

    for (file, text) in [("chain.pem", chain.pem()), ("key.pem", key.serialize_pem())] {
        std::fs::write(machines.site.path(file), text).expect("written");
    }
    parameters.not_after.unix_timestamp()
}

fn wait_until_shown(machines: &Machines, machine: u8, end: i64) {
    let port = format!("{}:7201", machines.site.host(machine)).parse().expect("an address");
    let line = format!("lockstep_certificate_end_seconds{{port=\"clients\"}} {end}\n");

    eventually(&line, || Client::new(port).get("/metrics").ok()?.text()?.contains(&line).then_some(()));
}

#[test]
fn a_renewed_certificate_reaches_a_joined_machine_and_stays_there() {
    let mut machines = Machines::new(2);
    let first = renew(&machines, 2001);
    let [chain, key] = ["chain.pem", "key.pem"].map(|file| machines.path(file));
    machines.launch(1, &["serve", "localhost", "--certificate", &chain, "--key", &key]);
    machines.join(2);
    wait_until_shown(&machines, 2, first);

    let second = renew(&machines, 2002);
    wait_until_shown(&machines, 2, second);

    let [original, copy] = ["key.pem", "machine-2/copy-of-gateway-tls-key"].map(|file| machines.site.path(file));
    assert_eq!(std::fs::read(copy).expect("the copy"), std::fs::read(original).expect("the original"));
}
