//! The state that all pages share.

use super::chart::{self, Chart};
use super::delivery_check::{Attendance, DeliveryCheck};
use super::report::Report;
use super::socket::Answer;
use lockstep_client::Gateway;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};

pub struct Office {
    pub chart: Rc<Chart>,
    pub report: Rc<RefCell<Report>>,
    pub delivery_check: RefCell<DeliveryCheck>,
    /// The live ones, as a load balancer knows them.
    pub gateways: RefCell<Vec<Gateway>>,
    /// The gateway that was killed, and when.
    pub killed: RefCell<Option<(Gateway, Instant)>>,
    /// By person.
    pub attendance: Vec<Cell<Attendance>>,
    /// While this is set, nobody types or searches, and no event causes a request.
    pub is_muted: Cell<bool>,
    /// While this is set, the pages skip the pauses before their presence and their first read positions.
    pub is_hurried: Cell<bool>,
}

impl Office {
    pub fn new(chart: Rc<Chart>, report: Rc<RefCell<Report>>, gateways: Vec<Gateway>) -> Rc<Self> {
        Rc::new(Self {
            attendance: vec![Cell::new(Attendance::Away); chart.joined.len()],
            chart,
            report,
            delivery_check: RefCell::default(),
            gateways: RefCell::new(gateways),
            killed: RefCell::default(),
            is_muted: Cell::new(false),
            is_hurried: Cell::new(false),
        })
    }

    pub fn gateway(&self, place: usize) -> Gateway {
        let all = self.gateways.borrow();
        all[place % all.len()].clone()
    }

    pub fn pause(&self, usual: Duration) -> Duration {
        if self.is_hurried.get() { Duration::ZERO } else { usual }
    }

    pub fn phase(&self) -> usize {
        self.report.borrow().phase()
    }

    /// Adds a time to the current phase.
    pub fn time(&self, name: &'static str, begun: Instant) {
        let phase = self.phase();
        self.report.borrow_mut().time(phase, name, begun);
    }

    pub fn fault(&self, what: impl Into<String>) {
        self.report.borrow_mut().fault(what, 1);
    }

    pub fn refused(&self, name: &str, answer: &Answer) {
        self.report.borrow_mut().refused(name, answer);
    }

    /// Returns the text of a new post, whose deliveries are due from now on.
    pub fn next_post(&self, conversation: usize, due_at: Instant) -> String {
        let members =
            self.chart.conversations[conversation].members.iter().map(|member| self.attendance[*member].get());
        let number = self.delivery_check.borrow_mut().posts(conversation, self.phase(), due_at, members);
        format!("{number} {}", chart::text(&mut fastrand::Rng::new()))
    }

    /// Notes that a person got a text of `next_post`. Returns its conversation.
    pub fn got(&self, person: usize, text: &str) -> Option<usize> {
        let number = text.split(' ').next().and_then(|number| number.parse().ok());
        self.delivery_check.borrow_mut().got(&self.chart, &mut self.report.borrow_mut(), person, number)
    }
}
