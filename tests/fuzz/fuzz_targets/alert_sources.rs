//! Fuzzes the bodies of Alertmanager, Grafana, PagerDuty and Opsgenie. The store must take each alert that a format reads.

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep_alerts::sources::{notice, opsgenie, pagerduty, webhook};
use lockstep_chat::{AlertSignal, INSTANCES_MAX};

fuzz_target!(|data: &[u8]| {
    let Ok(body) = notice::parse(data) else { return };
    let of_opsgenie = opsgenie::Action::ALL.map(|action| opsgenie::notice(action, "a", "identifierType=alias", &body));

    for notice in [webhook::notice(&body), pagerduty::notice(&body)].into_iter().chain(of_opsgenie).flatten() {
        assert!(notice.ended.len() <= INSTANCES_MAX);
        let AlertSignal::Fire { text, card, instances } = notice.signal else { continue };
        assert!(text.as_str().len() <= 8 << 10 && instances.len() <= INSTANCES_MAX && !card.title.is_empty());
        assert_eq!(card.clone().cut(), card);

        let parts = lockstep_text::parse(text.as_str());
        assert!(parts.mentions().is_empty() && !parts.calls_everyone());
    }
});
