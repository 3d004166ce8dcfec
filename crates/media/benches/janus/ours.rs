//! Starts the media process, and acts as its gateway.

use crate::Process;
use crate::load::{Load, PEOPLE, wishes};
use lockstep_media::client::Client;
use lockstep_media::orders::{Admission, BEAT, Order, Report, RoomId, SessionId};
use std::io::{BufRead, BufReader, Write};
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{self, Receiver, Sender};

/// Also sends the beats, until the process ends.
fn write_orders(mut input: ChildStdin) -> Sender<Order> {
    let (sender, orders) = mpsc::channel();
    let kept = sender.clone(); // A closed channel would not wait.
    std::thread::spawn(move || {
        let next = || serde_json::to_string(&orders.recv_timeout(BEAT).unwrap_or(Order::Beat)).expect("JSON") + "\n";
        while input.write_all(next().as_bytes()).is_ok() {}
        drop(kept);
    });
    sender
}

/// Keeps the pipe empty, also when the reports are no longer wanted.
fn read_reports(output: ChildStdout) -> Receiver<Report> {
    let (sender, reports) = mpsc::channel();
    std::thread::spawn(move || {
        for line in BufReader::new(output).lines().map_while(Result::ok) {
            let _ = sender.send(serde_json::from_str(&line).expect("a report"));
        }
    });
    reports
}

pub fn start() -> (Process, Load) {
    let mut command = Command::new(std::env::current_exe().expect("the benchmark's path"));
    let mut process = Process(command.arg("media").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("runs"));
    let orders = write_orders(process.0.stdin.take().expect("a pipe"));
    let reports = read_reports(process.0.stdout.take().expect("a pipe"));
    let Ok(Report::Listening(Ok(address))) = reports.recv() else { panic!("the media process has no port") };
    let mut load = Load::new();
    for person in 0..PEOPLE {
        load.add(person, |own, start| {
            let (mut client, offer) = Client::new(own, person, start);
            let (session, user) = (SessionId(person.into()), format!("user{person}"));
            let admission = Admission { session, room: RoomId(1), user, offer, addresses: vec![address] };
            orders.send(Order::Admit(admission)).expect("the media process runs");
            let answer = reports.iter().find_map(|one| if let Report::Answer(_, sdp) = one { Some(sdp) } else { None });
            client.accept(&answer.expect("an answer").expect("a valid offer"));
            client.drop_slow_screen();
            client.wishes = wishes(person);
            client
        });
    }
    (process, load)
}
