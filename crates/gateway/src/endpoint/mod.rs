//! An endpoint is one type. Its fields are its parameters, and its [`Endpoint`] has the route, the rights, the errors, the types
//! of body and answer, and the handler. The same type serves HTTP, WebSockets and the OpenAPI document.
//!
//! In reading order: [`spec`], [`mod@parameters`] and [`values`], [`bodies`], [`context`], [`reply`]. Then [`route`] hides the
//! types, [`site`] finds the route of a request, and [`document`] describes all routes.
//!
//! Not here: the endpoints themselves (`lockstep_api`).

pub mod bodies;
pub mod context;
pub mod document;
pub mod metrics;
pub mod parameters;
pub mod path;
pub mod reply;
pub mod route;
pub mod site;
pub mod spec;
pub mod unknown;
pub mod values;

pub use bodies::{Body, Http, JsonBody};
pub use context::Context;
pub use parameters::parameters;
pub use reply::{Answered, Reply};
pub use route::{Endpoint, Route};
pub use site::Site;
pub use spec::{Rights, Spec};
