//! A gateway's part in calls: it finds the server of a call, runs the media process, and checks rights.
//!
//! Each running call has one gateway as its *server*. The log names that server, with a number that grows each time the
//! call moves. A call survives the loss of its server as follows:
//!
//! 1. A browser that gets no packet for 1.75 s sends a new offer to any gateway.
//! 2. That gateway asks by a signal whether the call's server still works.
//! 3. Without a reply, it moves the call with a write that names the old number, so only one of several rivals wins.
//!
//! One person's bad network therefore moves no call. A browser that cannot connect reports this, and the call then
//! moves only if nobody reaches its server. The server sends nothing to a person whom it has not heard for 1.5 s, so
//! the browser also notices a fault in one direction.
//!
//! The server reads the log every 400 ms, and drops each person who may no longer write, or whose call has moved or
//! ended. If it cannot read the log for 10 s, it drops everybody, because it would miss a removal. It ends an empty
//! call at once, unless it has lost somebody in the last 30 s. Any gateway ends a call whose server has been silent for
//! about 45 s.
//!
//! For networks that block UDP, the client port also accepts ICE over TCP. With a TURN server, the answer includes a
//! credential that lasts for a day. The gateway derives it from a shared secret, and never contacts that server.
//!
//! | module | job |
//! | --- | --- |
//! | [`entry`] | passes a page's offer to the call's server, and replaces a server that is gone |
//! | `attendance` | asks which gateways can carry calls |
//! | [`host`] | answers these requests, and keeps the media process in step with the log |
//! | `seats` | decides which participants may stay in a call, and which changes to write to the log |
//! | `waits` | tracks the absent participants and the unanswered rings that a call waits for |
//! | `one_seat` | keeps a person on one device, across gateways |
//! | `hand_over` | moves the calls of a gateway that stops |
//! | `child` | runs the media process |
//! | [`addresses`] | the addresses at which browsers reach the media process |
//! | [`web_port`] | names the client port in an answer |

pub mod addresses;
mod attendance;
mod child;
pub mod entry;
mod hand_over;
pub mod host;
mod one_seat;
mod seats;
mod waits;
pub mod web_port;

pub use attendance::servers;
