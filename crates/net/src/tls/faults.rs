//! Explains why a TLS file is unusable, or why a connection between peers was not made, and names the remedy.

use std::io;
use tokio_rustls::rustls::pki_types::pem;
use tokio_rustls::rustls::{AlertDescription as Alert, CertificateError, Error};

const COPY: &str = "Copy the whole file again";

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
        // All certificate authorities of `lockstep init` have the same name, so only the signature distinguishes them.
        CertificateError::UnknownIssuer | CertificateError::BadSignature => {
            "the certificate is not signed by an authority in `cluster.tls_authority`. All processes need \
             certificates of one authority. A machine that was removed from its cluster must join again with an \
             empty folder"
                .to_owned()
        }
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            format!("the certificate is for another host ({fault}). Sign one for the host in the address")
        }
        CertificateError::Expired
        | CertificateError::ExpiredContext { .. }
        | CertificateError::NotValidYet
        | CertificateError::NotValidYetContext { .. } => {
            format!("the certificate is not valid now ({fault}). Renew it, or set the clocks")
        }
        // rustls has no variant for this error of webpki.
        CertificateError::Other(other) if format!("{other:?}").contains("CaUsedAsEndEntity") => {
            "the certificate is that of an authority. Let the authority sign one for the process, with \
             basicConstraints=CA:FALSE"
                .to_owned()
        }
        CertificateError::BadEncoding => format!("the certificate is damaged. {COPY}"),
        other => format!("the certificate is invalid ({other}). Sign a new one"),
    }
}

/// Explains why a file that must hold a `content`, such as "certificate", cannot be read.
pub fn of_pem(error: &pem::Error, content: &str) -> String {
    match error {
        pem::Error::Io(error) => format!("cannot be read: {error}. Check the path and the rights of the {content}"),
        pem::Error::NoItemsFound => {
            format!("there is no {content} in this file; it must be PEM, and not encrypted")
        }
        pem::Error::MissingSectionEnd { .. } => format!("the file is cut off: its line -----END is missing. {COPY}"),
        _ => format!("the file is damaged: it is not valid PEM. {COPY}"),
    }
}

/// Explains why a private key is not accepted for a certificate. None if the key is not the cause.
pub fn of_key(error: &Error) -> Option<String> {
    match error {
        Error::InconsistentKeys(_) => Some(
            "the key does not belong to the certificate. Name the key that the certificate was made for".to_owned(),
        ),
        Error::General(_) => Some(format!("the key is damaged, or is not RSA, ECDSA or Ed25519. {COPY}")),
        _ => None,
    }
}
