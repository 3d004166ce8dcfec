//! Reads the expiry of certificates.
//!
//! Most programs refuse a certificate whose authority has expired, so the earlier expiry counts. The peers of a cluster
//! still accept such a certificate, because rustls ignores the expiry of an authority.

use tokio_rustls::rustls::pki_types::CertificateDer;
use x509_parser::prelude::{FromDer, X509Certificate};

/// The earliest expiry among the certificates that this chain depends on, in seconds since 1970.
///
/// Of `roots`, only the authorities that signed the chain count. If an authority was renewed with the same key, its
/// latest expiry counts. Without `roots`, only the first certificate counts, because the browsers' copies of the
/// authorities may last longer than those in the chain.
pub fn first_end(chain: &[CertificateDer<'_>], roots: &[CertificateDer<'_>]) -> Result<Option<u64>, String> {
    let (chain, roots) = (parsed(chain)?, parsed(roots)?);
    let chain = if roots.is_empty() { chain.get(..1).unwrap_or_default() } else { &chain };
    let Some(top) = chain.last() else { return Ok(None) };
    let signers = roots
        .iter()
        .filter(|root| root.subject() == top.issuer() && top.verify_signature(Some(root.public_key())).is_ok());
    Ok(chain.iter().map(end).chain(signers.map(end).max()).min())
}

fn parsed<'a>(certificates: &'a [CertificateDer<'_>]) -> Result<Vec<X509Certificate<'a>>, String> {
    let one = |der: &'a CertificateDer<'_>| X509Certificate::from_der(der).map(|(_, parsed)| parsed);
    certificates.iter().map(one).collect::<Result<_, _>>().map_err(|error| error.to_string())
}

fn end(certificate: &X509Certificate<'_>) -> u64 {
    u64::try_from(certificate.validity().not_after.timestamp()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

    /// Parameters for a certificate that expires in `year`.
    fn parameters(name: &str, year: i32) -> CertificateParams {
        let mut parameters = CertificateParams::new(Vec::new()).expect("parameters");
        parameters.distinguished_name.push(DnType::CommonName, name);
        parameters.not_after = rcgen::date_time_ymd(year, 1, 1);
        parameters
    }

    /// An authority's certificates that end in these years, all with one key, and a chain of one certificate that it
    /// signed.
    fn signed(years: &[i32], own_year: i32) -> (Vec<CertificateDer<'static>>, Vec<CertificateDer<'static>>) {
        let key = KeyPair::generate().expect("a key");
        let authority = |year: &i32| {
            let mut parameters = parameters("authority", *year);
            parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            parameters
        };
        let roots = years.iter().map(|year| authority(year).self_signed(&key).expect("signed").der().clone()).collect();
        let issuer = Issuer::new(authority(&2_030), &key);
        let own = parameters("process", own_year).signed_by(&KeyPair::generate().expect("a key"), &issuer);
        (roots, vec![own.expect("signed").der().clone()])
    }

    fn end_of(year: i32) -> Result<Option<u64>, String> {
        Ok(Some(u64::try_from(rcgen::date_time_ymd(year, 1, 1).unix_timestamp()).expect("after 1970")))
    }

    #[test]
    fn the_earlier_expiry_of_a_certificate_and_its_authority_counts() {
        let (late, own) = signed(&[2_040], 2_035);
        assert_eq!(first_end(&own, &[]), end_of(2_035), "without an authority");
        assert_eq!(first_end(&own, &late), end_of(2_035));
        assert_eq!(first_end(&[own, late].concat(), &[]), end_of(2_035), "with its chain");
        let (early, own) = signed(&[2_031], 2_035);
        assert_eq!(first_end(&own, &early), end_of(2_031));
        assert_eq!(first_end(&[own, early.clone()].concat(), &[]), end_of(2_035), "browsers have a copy of it");
        assert_eq!(first_end(&[], &early), Ok(None));
    }

    #[test]
    fn only_the_authority_that_signed_counts() {
        let (early, first) = signed(&[2_031], 2_035);
        let (late, second) = signed(&[2_040], 2_035);
        let both = [early, late].concat(); // The same name, but different keys.
        assert_eq!((first_end(&first, &both), first_end(&second, &both)), (end_of(2_031), end_of(2_035)));
        let (renewed, own) = signed(&[2_031, 2_040], 2_035);
        assert_eq!(first_end(&own, &renewed), end_of(2_035), "the same key");
    }

    #[test]
    fn a_truncated_certificate_is_an_error() {
        let (_, own) = signed(&[2_040], 2_035);
        for length in 0..own[0].len() {
            let part = CertificateDer::from(own[0][..length].to_vec());
            assert!(first_end(&[part], &[]).is_err(), "{length} bytes");
        }
        for at in 0..own[0].len() {
            let mut changed = own[0].to_vec();
            changed[at] ^= 0x81;
            let _ = first_end(&[changed.into()], &own); // It may still parse, but must not panic.
        }
    }
}
