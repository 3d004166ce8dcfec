//! Explains why a TLS connection between peers was not made, and names the remedy.

use std::io;
use tokio_rustls::rustls::{AlertDescription as Alert, CertificateError as Fault, Error};

fn inner(error: &io::Error) -> Option<&Error> {
    error.get_ref()?.downcast_ref()
}

/// Whether the peer answered a handshake with something other than TLS.
pub fn is_plain_answer(error: &io::Error) -> bool {
    matches!(inner(error), Some(Error::InvalidMessage(_)))
}

/// Explains an error of the handshake. None if TLS is not the cause.
pub fn of_handshake(error: &io::Error) -> Option<String> {
    Some(match inner(error)? {
        Error::InvalidMessage(_) => {
            "the peer does not speak TLS. Give it a certificate, or check its address".to_owned()
        }
        error @ Error::InvalidCertificate(_) => of_certificate(error),
        other => of_own_certificate(error).unwrap_or_else(|| other.to_string()),
    })
}

/// Explains that the peer refused our certificate. With TLS 1.3, this error arrives instead of the first answer. The
/// peer has not read the request.
pub fn of_own_certificate(error: &io::Error) -> Option<String> {
    let Error::AlertReceived(alert) = inner(error)? else { return None };
    let remedy = match alert {
        Alert::CertificateExpired => "Renew it, or set the clocks",
        Alert::UnknownCA | Alert::DecryptError | Alert::BadCertificate | Alert::CertificateUnknown => {
            "It must be signed by an authority in the peer's `cluster.tls_authority`"
        }
        Alert::UnsupportedCertificate => "It needs the extended key usages serverAuth and clientAuth",
        _ => return None,
    };
    Some(format!("the peer refuses the certificate of this process ({alert:?}). {remedy}"))
}

/// Explains why a certificate is not accepted.
pub fn of_certificate(error: &Error) -> String {
    let Error::InvalidCertificate(fault) = error else { return error.to_string() };
    match fault {
        // All authorities of `lockstep init` have the same name, so only the signature tells them apart.
        Fault::UnknownIssuer | Fault::BadSignature => {
            "the certificate is not signed by an authority in `cluster.tls_authority`. All processes need \
             certificates of one authority"
                .to_owned()
        }
        Fault::NotValidForName | Fault::NotValidForNameContext { .. } => {
            format!("the certificate is for another host ({fault}). Sign one for the host in the address")
        }
        Fault::Expired | Fault::ExpiredContext { .. } | Fault::NotValidYet | Fault::NotValidYetContext { .. } => {
            format!("the certificate is not valid now ({fault}). Renew it, or set the clocks")
        }
        other => format!("the certificate is invalid ({other}). Sign a new one"),
    }
}
