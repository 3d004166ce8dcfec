//! Passes a certificate that the operator has renewed to the machines that read copies of it.
//!
//! A server never writes the operator's own files. It replaces its copies, so the result outlasts a start without a quorum.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::settings::Settings;
use lockstep_actors::wall_clock::now_s;
use lockstep_jobs::certificate::Certificates;
use lockstep_jobs::certificate::given::Given;
use lockstep_net::tls::{Certified, TlsFiles};
use lockstep_setup::certificate::can_replace;
use lockstep_setup::folder::Folder;
use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::time::Duration;

const POLL: Duration = Duration::from_secs(5);
/// A larger file stays on its machine.
const FILE_BYTES_MAX: u64 = 64 << 10;

pub(super) async fn share(folder: &Folder, settings: &Settings, operator: &Operator) -> ! {
    let files = if settings.gateway.name.is_empty() { None } else { settings.gateway_tls() };
    let Some(files) = files else { std::future::pending::<!>().await };

    let mut logged = None;
    loop {
        let failure = exchange(folder, settings, operator, &files).await.err();
        if let Some(cause) = &failure
            && failure != logged
        {
            log::warn!("certificate: a renewal cannot pass between the machines: {cause}");
        }
        logged = failure;
        tokio::time::sleep(POLL).await;
    }
}

async fn exchange(
    folder: &Folder,
    settings: &Settings,
    operator: &Operator,
    files: &TlsFiles,
) -> Result<(), CommandError> {
    folder.finish_renewal()?;
    // The client port reports unusable files. In a renewal, one file changes before the other.
    let Some(own) = read(files) else { return Ok(()) };
    let service = operator.service();

    if !folder.has_copies(files) {
        let publish = |all: &mut Certificates| all.given.publish(&settings.gateway.name, &own, now_s());
        return Ok(service.change_metadata(publish).await?);
    }

    let all = service.read_metadata::<Certificates>().await?;
    let fits = |new: &Given| can_replace(settings, &own.chain, &new.chain);
    if let Some(new) = all.given.successor(&own, now_s(), fits) {
        folder.renew_copies(&new.chain, &new.key)?;
        log::info!("certificate: this machine has taken the renewed one from the cluster");
    }
    Ok(())
}

fn read(files: &TlsFiles) -> Option<Given> {
    let chain = text_of(&files.certificate)?;
    let key = text_of(&files.key)?;
    let validity = Certified::from_pem(&chain, &key).ok()?.validity;
    Some(Given { chain, key, validity })
}

/// Comments in a PEM file may have any encoding.
fn text_of(file: &Path) -> Option<String> {
    let mut bytes = Vec::new();
    let length = File::open(file).ok()?.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes).ok()?;
    (length as u64 <= FILE_BYTES_MAX).then(|| String::from_utf8_lossy(&bytes).into_owned())
}
