//! Debian's Alertmanager on loopback, without peers.

use super::gate::{eventually, free_address};
use super::http::{Client, Request};
use super::process::Helper;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::process::{Command, Stdio};
use tempfile::TempDir;

pub struct Alertmanager {
    address: SocketAddr,
    _process: Helper,
    _folder: TempDir,
}

impl Alertmanager {
    /// All alerts form one group, and go to one receiver. A critical alert inhibits warnings. `integration` is a word such as `webhook`.
    pub fn start(integration: &str, settings: &Value) -> Self {
        let route = json!({ "receiver": "chat", "group_wait": "0s", "group_interval": "1s", "repeat_interval": "1h" });
        let rule = json!({ "source_matchers": ["severity=critical"], "target_matchers": ["severity=warning"] });
        let config = format!(
            "route: {route}\ninhibit_rules: [{rule}]\nreceivers:\n- name: chat\n  {integration}_configs: [{settings}]\n"
        );
        let folder = TempDir::new().expect("a folder");
        std::fs::write(folder.path().join("config.yml"), config).expect("written");

        let address = free_address();
        let mut command = Command::new("prometheus-alertmanager");
        command.args(["--config.file=config.yml", "--storage.path=data", "--cluster.listen-address="]);
        command.arg(format!("--web.listen-address={address}")).current_dir(&folder).stderr(Stdio::null());
        let process = Helper::start(command, &[address]);

        eventually("Alertmanager", || Client::new(address).get("/-/ready").ok().filter(|reply| reply.status == 200));
        Self { address, _process: process, _folder: folder }
    }

    /// Gives it an alert, as Prometheus does.
    pub fn report(&self, alert: &Value) {
        let request = Request::with_body("POST", "/api/v2/alerts", &json!([alert]));
        assert_eq!(Client::new(self.address).send(&request).expect("an answer").status, 200);
    }

    /// The sum over all integrations. The metric must exist.
    pub fn metric(&self, name: &str) -> u64 {
        let page = Client::new(self.address).get("/metrics").expect("an answer").text().expect("a text");
        let series = page.lines().filter(|line| line.starts_with(&format!("alertmanager_{name}")));
        let values = Vec::from_iter(series.filter_map(|line| line.rsplit_once(' ')?.1.parse::<u64>().ok()));
        assert!(!values.is_empty(), "{name} is missing");
        values.iter().sum()
    }
}
