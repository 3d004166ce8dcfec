//! Follows the authority's advice to renew a certificate early. Without advice, the rule of `state` holds.

use super::state::{Certificates, DAY_S, Issued};
use lockstep_gateway::state::ClientApi;
use lockstep_net::tls::Certified;
use lockstep_outgoing::acme::{self, Advice, Wanted};
use std::error::Error;
use std::ops::Range;
use std::time::Duration;
use tokio::time::sleep;

/// Also limits the orders that a faulty authority can cause.
const PAUSE_MIN: Duration = Duration::from_secs(3_600);
const PAUSE_MAX: Duration = Duration::from_secs(6 * 3_600);

/// Runs as long as the gateway.
pub(super) async fn follow(api: &ClientApi, wanted: Wanted) {
    loop {
        let pause = ask(api, &wanted).await.unwrap_or_else(|error| {
            log::warn!("certificate: the certificate authority suggests no renewal time for {}: {error}", wanted.host);
            PAUSE_MAX
        });
        sleep(pause.clamp(PAUSE_MIN, PAUSE_MAX)).await;
    }
}

/// Returns the pause before the next question.
async fn ask(api: &ClientApi, wanted: &Wanted) -> Result<Duration, Box<dyn Error>> {
    let Some((account, issued)) = super::store(api, |all| all.ordered_for(wanted)).await.flatten() else {
        return Ok(PAUSE_MIN);
    };
    let advice = acme::advice(wanted, &api.outgoing.policy, &account, &issued.chain).await?;
    let Some(Advice { window, pause }) = advice else { return Ok(PAUSE_MAX) };
    let valid_from = Certified::from_pem(&issued.chain, &issued.key)?.validity.start;
    // Authorities backdate their certificates. A difference of over a day comes from a wrong clock here.
    let issued_at = Some(issued.received_at).filter(|at| at.abs_diff(valid_from) <= DAY_S).unwrap_or(valid_from);
    let age_s = moment_in(window, &issued).saturating_sub(issued_at);
    super::store(api, |all: &mut Certificates| all.advise(&issued, age_s)).await;
    Ok(pause)
}

/// The authority wants its clients spread over the window. All gateways of a team choose the same moment.
fn moment_in(window: Range<u64>, issued: &Issued) -> u64 {
    let [a, b, c, d, ..] = *blake3::hash(issued.chain.as_bytes()).as_bytes();
    window.start + u64::from(u32::from_le_bytes([a, b, c, d])) % (window.end - window.start)
}
