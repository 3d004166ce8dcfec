//! Questions to all gateways, the asking one included, and their answers. The content is up to the caller.

use super::{Signal, Signals};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tokio::sync::mpsc;

/// Further ones are lost.
const WAITING_MAX: usize = 128;

/// Sent between gateways: add new variants at the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Exchange {
    Question(u64, Vec<u8>),
    Answer(u64, Vec<u8>),
}

#[derive(Default)]
pub(super) struct Questions {
    answerer: Option<mpsc::Sender<(u64, Vec<u8>)>>,
    askers: BTreeMap<u64, mpsc::Sender<Vec<u8>>>,
}

impl Questions {
    pub(super) fn hear(&self, exchange: Exchange) {
        match exchange {
            Exchange::Question(number, bytes) => drop(self.answerer.as_ref().map(|to| to.try_send((number, bytes)))),
            Exchange::Answer(number, bytes) => drop(self.askers.get(&number).map(|to| to.try_send(bytes))),
        }
    }
}

impl Signals {
    /// The answers come through the primary, also that of this gateway. So its own answer proves that the way works.
    pub fn ask_all(&self, question: Vec<u8>) -> mpsc::Receiver<Vec<u8>> {
        let number = fastrand::u64(..);
        let (sender, answers) = mpsc::channel(WAITING_MAX);
        self.state().questions.askers.retain(|_, asker| !asker.is_closed());
        self.state().questions.askers.insert(number, sender);
        self.send_at_once(Signal::Exchange(Exchange::Question(number, question)));
        answers
    }

    /// Each question comes with the number for its answer. A gateway has one such receiver.
    pub fn questions(&self) -> mpsc::Receiver<(u64, Vec<u8>)> {
        let (sender, questions) = mpsc::channel(WAITING_MAX);
        self.state().questions.answerer = Some(sender);
        questions
    }

    pub fn answer(&self, number: u64, answer: Vec<u8>) {
        self.send_at_once(Signal::Exchange(Exchange::Answer(number, answer)));
    }
}
