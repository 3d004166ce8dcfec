//! The Model Context Protocol (MCP) server for AI assistants: `/mcp`, and the OAuth flow that connects an assistant.
//!
//! Gateways keep no state for either, so any gateway can serve any request. An assistant holds a *grant*: a token with
//! a scope (reading or writing), a set of conversations and an expiry. The primary checks the grant in every read and
//! write, so no cache keeps a revoked one alive. Tools send the same typed requests as the API, and have no checks of
//! their own.
//!
//! A write without an idempotency key carries a hash of itself. The store keeps each person's hashes for a minute and
//! refuses a repeat, across gateways and failovers.
//!
//! The library `rmcp` is used only as a client in tests. Its server runs on `tower` and `hyper`, outside the limits and
//! the authentication of the client port, and the protocol without sessions is just one JSON-RPC request for each POST.
//!
//! | module | job |
//! | --- | --- |
//! | `endpoint` | a request to `/mcp`: its caller and its method |
//! | `protocol` | JSON-RPC, and the revisions of the protocol |
//! | `tools` | the tools |
//! | `oauth` | metadata, clients, the consent, the token, and the endpoints that list and change grants |

mod endpoint;
mod oauth;
mod protocol;
mod tools;

use lockstep_gateway::endpoint::Route;

pub fn routes() -> Vec<Route> {
    endpoint::routes().into_iter().chain(oauth::routes()).collect()
}
