//! One gateway cannot reach the servers for pushes or mail, and another one can.

use crate::support::accounts::{Person, closed, job, operate};
use crate::support::gate::{eventually, free_address};
use crate::support::harness::{Cluster, Plan, TWO_GATEWAYS};
use crate::support::push_service::PushService;
use serde_json::json;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

/// Restarts the holder of a job with this variable. A gateway takes its own lease again after a restart.
fn cut_off_holder(cluster: &mut Cluster, admin: &str, name: &str, (variable, value): (&str, &str)) -> String {
    let holder = eventually("a holder", || Some(job(&Person(cluster, admin), name)["gateway"].as_str()?.to_owned()));
    let gateway = cluster.gateways.iter_mut().find(|gateway| gateway.name == holder).expect("a gateway");

    gateway.kill();
    gateway.set_variable(variable, value);
    gateway.start();
    eventually("its return", || (0..2).all(|gateway| cluster.gateway_metrics(gateway).is_some()).then_some(()));
    holder
}

#[test]
fn a_gateway_without_a_way_out_lets_another_one_push() {
    let proxy = PushService::start();
    let settings = format!("[outgoing]\nproxy = \"{}\"\nallowed_hosts = [\"push.test:80\"]\n", proxy.address);
    let (mut cluster, tokens) = closed(Plan { settings: settings.leak(), ..TWO_GATEWAYS });
    let phone = PushService::subscription("http://push.test/phone");
    Person(&cluster, &tokens["member"]).does("POST", "/v1/me/devices", &phone);

    let closed_port = free_address().to_string();
    let holder = cut_off_holder(&mut cluster, &tokens["admin"], "push", ("LOCKSTEP__OUTGOING__PROXY", &closed_port));
    let ada = Person(&cluster, &tokens["admin"]);
    ada.posts("general", &json!({ "text": "@bob hello" }));

    assert_eq!(eventually("a push", || proxy.pushes().pop()).notification["body"], "@bob hello");
    assert_ne!(job(&ada, "push")["gateway"], holder);
}

/// Talks SMTP until a client names a receiver, and returns that line.
fn first_receiver(server: &TcpListener) -> String {
    server.set_nonblocking(true).expect("set");
    let (mut stream, _) = eventually("a connection", || server.accept().ok());
    let lines = BufReader::new(stream.try_clone().expect("a socket")).lines().map_while(Result::ok);

    write!(stream, "220 ready\r\n").expect("sent");
    for line in lines {
        if line.starts_with("RCPT") {
            return line;
        }
        write!(stream, "250 ok\r\n").expect("sent");
    }
    panic!("the client has named no receiver");
}

#[test]
fn a_gateway_without_a_way_out_lets_another_one_mail() {
    let address = free_address();
    let server = TcpListener::bind(address).expect("a port");
    let port = address.port();
    let settings = format!("[mail]\nhost = '127.0.0.1'\nport = {port}\nsecurity = 'none'\nfrom = 'chat@example.org'\n");
    let (mut cluster, tokens) = closed(Plan { settings: settings.leak(), ..TWO_GATEWAYS });

    let closed_port = free_address().port().to_string();
    cut_off_holder(&mut cluster, &tokens["admin"], "mail", ("LOCKSTEP__MAIL__PORT", &closed_port));
    operate(&cluster, "user add eve --email eve@example.org").is(0, &[]);

    assert_eq!(first_receiver(&server), "RCPT TO:<eve@example.org>");
}
