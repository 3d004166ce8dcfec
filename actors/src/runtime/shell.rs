//! The only code that steps a machine.
//!
//! An actor passes each input to its machine, and carries out the effects (`executor.rs`) before it takes the next
//! input. One timer serves all its machines, and is set to the earliest deadline after each step.
//!
//! Handlers are synchronous on purpose: while an async handler waits, actix runs the next one on the same state.
//!
//! This file makes no decisions. An `if` about the protocol here is a bug.

use super::executor::Executor;
use super::mailboxes::{ActorName, Deliver, MAILBOX_MESSAGES_MAX};
use actix::{Actor, Addr, AsyncContext, Context, Handler, Message, Recipient, SpawnHandle};
use actix_rt::ArbiterHandle;
use lockstep_protocol::ids::Millis;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{Delivery, MachineName};
use lockstep_protocol::status::NodeStatus;
use std::sync::Arc;
use std::time::Duration;

/// An actor that consists of machines.
pub trait Hosted: Actor<Context = Context<Self>> + Handler<Deliver> + Handler<Tick> + Handler<Observe> {
    const NAME: ActorName;

    /// The machines must agree with [`ActorName::hosting`].
    fn parts(&mut self) -> (&mut Shell, impl IntoIterator<Item = (MachineName, &mut dyn Machine)>);
}

/// Gives an actor its handlers. Rust allows no blanket implementation of actix's `Handler` here.
macro_rules! impl_handlers {
    ($actor:ty) => {
        const _: () = {
            use actix::{Handler, MessageResult};
            use $crate::runtime::mailboxes::Deliver;
            use $crate::runtime::shell::{Observe, Tick, on_inputs, on_observe, on_tick};

            impl Handler<Deliver> for $actor {
                type Result = ();

                fn handle(&mut self, Deliver(deliveries): Deliver, ctx: &mut Self::Context) {
                    on_inputs(self, deliveries, ctx);
                }
            }

            impl Handler<Tick> for $actor {
                type Result = ();

                fn handle(&mut self, Tick: Tick, ctx: &mut Self::Context) {
                    on_tick(self, ctx);
                }
            }

            impl Handler<Observe> for $actor {
                type Result = MessageResult<Observe>;

                fn handle(&mut self, Observe(status): Observe, _: &mut Self::Context) -> Self::Result {
                    MessageResult(on_observe(self, status))
                }
            }
        };
    };
}
pub(crate) use impl_handlers;

/// A deadline has come, or may have.
#[derive(Message, Debug)]
#[rtype(result = "()")]
pub struct Tick;

/// Adds this actor's part to the status.
#[derive(Message, Debug)]
#[rtype(result = "NodeStatus")]
pub struct Observe(pub NodeStatus);

/// The next tick. If `timer` is `None`, the [`Tick`] is queued already.
#[derive(Debug)]
struct Armed {
    at: Millis,
    timer: Option<SpawnHandle>,
}

/// The state that an actor needs beside its machines.
pub struct Shell {
    executor: Arc<Executor>,
    armed: Option<Armed>,
}

/// An actor that has a mailbox, but does not run yet. The executor needs all mailboxes, and each actor needs the
/// executor.
pub struct Unstarted {
    pub inputs: Recipient<Deliver>,
    pub status: Recipient<Observe>,
    /// Returns false if the arbiter has stopped.
    pub start: Box<dyn FnOnce(Arc<Executor>) -> bool>,
}

impl Unstarted {
    pub fn new<A: Hosted>(arbiter: &ArbiterHandle, actor: impl FnOnce(Shell) -> A + Send + 'static) -> Self {
        let (sender, mailbox) = actix::dev::channel::channel::<A>(MAILBOX_MESSAGES_MAX);
        let address = Addr::new(sender);
        let arbiter = arbiter.clone();
        let run = |executor| drop(Context::with_receiver(mailbox).run(actor(Shell { executor, armed: None })));
        let start = Box::new(move |executor| arbiter.spawn_fn(|| run(executor)));
        Self { inputs: address.clone().recipient(), status: address.recipient(), start }
    }
}

/// The first tick comes before any input.
pub(crate) fn begin<A: Hosted>(actor: &mut A, ctx: &mut Context<A>) {
    tick_machines(actor);
    arm(actor, ctx, 0);
}

pub(crate) fn on_inputs<A: Hosted>(actor: &mut A, deliveries: Vec<Delivery>, ctx: &mut Context<A>) {
    for Delivery { to, input } in deliveries {
        let (shell, machines) = actor.parts();
        let hosted = machines.into_iter().find(|(name, _)| *name == to);
        let (_, machine) = hosted.expect("an actor gets inputs only for its own machines");
        shell.executor.perform(machine.step(shell.executor.clock.now(), input));
    }
    arm(actor, ctx, 0);
}

pub(crate) fn on_tick<A: Hosted>(actor: &mut A, ctx: &mut Context<A>) {
    let shell = actor.parts().0;
    if shell.executor.mailboxes.deliver_states(A::NAME) {
        // The state updates are in the mailbox now, and are handled before the repeated tick.
        ctx.notify(Tick);
        return;
    }
    // A timer that was replaced after it fired also arrives here, and finds nothing due.
    shell.armed = None;
    tick_machines(actor);
    // Waits at least 1 ms, so that a deadline that stays in the past cannot starve the mailbox.
    arm(actor, ctx, 1);
}

pub(crate) fn on_observe(actor: &mut impl Hosted, mut status: NodeStatus) -> NodeStatus {
    let (_, machines) = actor.parts();
    machines.into_iter().for_each(|(_, machine)| machine.observe(&mut status));
    status
}

fn tick_machines(actor: &mut impl Hosted) {
    let (shell, machines) = actor.parts();
    let now = shell.executor.clock.now();
    for (_, machine) in machines {
        if machine.deadline().is_some_and(|at| at <= now.elapsed) {
            shell.executor.perform(machine.tick(now));
        }
    }
}

/// Sets the timer to the earliest deadline. An earlier timer stays, because one idle tick is cheaper than a new timer
/// for each step.
fn arm<A: Hosted>(actor: &mut A, ctx: &mut Context<A>, wait_min_ms: u64) {
    let (shell, machines) = actor.parts();
    let deadlines = machines.into_iter().filter_map(|(_, machine)| machine.deadline());
    let Some(at) = deadlines.min() else { return };
    if shell.armed.as_ref().is_some_and(|armed| armed.at <= at) {
        return;
    }
    if let Some(Armed { timer: Some(timer), .. }) = shell.armed.take() {
        ctx.cancel_future(timer);
    }
    let wait_ms = at.since(shell.executor.clock.now().elapsed).max(wait_min_ms);
    let timer = if wait_ms == 0 {
        ctx.notify(Tick);
        None
    } else {
        Some(ctx.notify_later(Tick, Duration::from_millis(wait_ms)))
    };
    shell.armed = Some(Armed { at, timer });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::executor::tests::{Probe, executor};
    use lockstep_protocol::ids::{Address, Now, ViewNumber};
    use lockstep_protocol::machine::{Effect, Effects, Input, Note};
    use std::sync::Mutex;
    use std::sync::mpsc;

    /// A call to the scripted machine.
    #[derive(Debug, PartialEq)]
    enum Asked {
        Tick,
        Step(Box<Delivery>),
    }

    /// Ticks at the times in `ticks_ms`, and returns `on_step` from its first step.
    struct Script {
        asked: mpsc::Sender<Asked>,
        ticks_ms: Vec<u64>,
        on_step: Vec<Effect>,
    }

    struct Scripted(Script, Shell);

    impl Actor for Scripted {
        type Context = Context<Self>;

        fn started(&mut self, ctx: &mut Self::Context) {
            begin(self, ctx);
        }
    }

    impl_handlers!(Scripted);

    impl Hosted for Scripted {
        const NAME: ActorName = ActorName::TransactionCoordinator;

        fn parts(&mut self) -> (&mut Shell, impl IntoIterator<Item = (MachineName, &mut dyn Machine)>) {
            (&mut self.1, [(MachineName::Reads, &mut self.0 as _)])
        }
    }

    impl Machine for Script {
        fn on_input(&mut self, _: Now, input: Input, out: &mut Effects) {
            self.asked.send(Asked::Step(Box::new(MachineName::Reads.gets(input)))).expect("the test listens");
            self.on_step.drain(..).for_each(|effect| out.push(effect));
        }

        fn deadline(&self) -> Option<Millis> {
            self.ticks_ms.first().map(|ms| Millis(*ms))
        }

        fn on_deadline(&mut self, now: Now, _: &mut Effects) {
            while self.ticks_ms.first().is_some_and(|ms| *ms <= now.elapsed.0) {
                self.ticks_ms.remove(0);
                self.asked.send(Asked::Tick).expect("the test listens");
            }
        }

        fn check(&self) {}

        fn observe(&self, status: &mut NodeStatus) {
            status.locks_held = 7;
        }
    }

    fn serving(n: u64) -> Delivery {
        MachineName::Reads.gets(Input::Note(Note::Serving { view: ViewNumber(n) }))
    }

    fn script(ticks_ms: &[u64], on_step: Vec<Effect>) -> (Script, mpsc::Receiver<Asked>) {
        let (asked, heard) = mpsc::channel();
        (Script { asked, ticks_ms: ticks_ms.to_vec(), on_step }, heard)
    }

    #[actix_rt::test]
    async fn the_first_tick_comes_before_any_input() {
        let (script, heard) = script(&[0], vec![]);
        let shell = Unstarted::new(&actix_rt::Arbiter::current(), |shell| Scripted(script, shell));
        assert!((shell.start)(executor(&Probe::default())));
        shell.inputs.send(Deliver(vec![serving(1), serving(2)])).await.expect("alive");
        let all: Vec<_> = heard.try_iter().collect();
        assert_eq!(all, [Asked::Tick, Asked::Step(Box::new(serving(1))), Asked::Step(Box::new(serving(2)))]);
    }

    #[actix_rt::test]
    async fn one_timer_serves_every_deadline() {
        let (script, heard) = script(&[0, 20, 40], vec![]);
        let shell = Unstarted::new(&actix_rt::Arbiter::current(), |shell| Scripted(script, shell));
        assert!((shell.start)(executor(&Probe::default())));
        let ticks = move || [(); 3].map(|()| heard.recv_timeout(Duration::from_secs(60)));
        let ticks = tokio::task::spawn_blocking(ticks).await.expect("no panic");
        assert_eq!(ticks, [const { Ok(Asked::Tick) }; 3]);
        let status = shell.status.send(Observe(NodeStatus::default())).await.expect("alive");
        assert_eq!(status.locks_held, 7);
    }

    #[actix_rt::test]
    async fn effects_are_carried_out_in_their_order() {
        let probe = Probe::default();
        let storage = lockstep_protocol::storage::StorageRequest::DropTail;
        let view = ViewNumber(3);
        let effects = vec![
            Effect::Storage(storage.clone()),
            Effect::Tell(Note::Serving { view }),
            Effect::Storage(storage),
            Effect::Watch(Some(Address::new("127.0.0.1:1"))),
            Effect::Tell(Note::NotServing { view, can_lead: true }),
        ];
        let (script, _heard) = script(&[], effects);
        let shell = Unstarted::new(&actix_rt::Arbiter::current(), |shell| Scripted(script, shell));
        assert!((shell.start)(executor(&probe)));
        shell.inputs.send(Deliver(vec![serving(1)])).await.expect("alive");
        let done = Mutex::lock(&probe.done).expect("no panic").clone();
        assert_eq!(done, ["storage", "storage", "watch 127.0.0.1:1"]);
    }
}
