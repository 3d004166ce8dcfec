//! The certificate authority of a new cluster.
//!
//! The authority has one key and two certificates. Peers trust the unlimited one, so that the key can sign for machines
//! that join later. Browsers and programs get one with name constraints (RFC 5280, section 4.2.1.10). Trusting that one
//! does not let the owner of the key pose as other websites.
//!
//! All certificates have the default validity of `rcgen`, from 1975 to 4096. Apple limits the lifetime only of those
//! that begin after July 2019.

use crate::SetupError;
use rcgen::{
    BasicConstraints, CertificateParams, CidrSubnet, DnType, ExtendedKeyUsagePurpose, GeneralSubtree, IsCa, Issuer,
    KeyPair, KeyUsagePurpose, NameConstraints,
};
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use std::net::IpAddr;
use x509_parser::pem::parse_x509_pem;

/// A permitted name that no real host has (RFC 2606). Without any permitted name, all names would be allowed.
const NO_HOST: &str = "invalid";

pub struct Authority {
    issuer: Issuer<'static, KeyPair>,
    pub certificate: String,
    /// Valid only for the hosts of the gateways, and for names below them.
    pub certificate_for_clients: String,
    pub key: String,
}

impl Authority {
    pub fn new(gateway_hosts: &[&str]) -> Result<Self, SetupError> {
        let wrong = |error: rcgen::Error| SetupError::new(format!("no certificate can be made: {error}"));
        let mut parameters = CertificateParams::default();
        parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        parameters.distinguished_name.push(DnType::CommonName, "Lockstep cluster");
        let key = KeyPair::generate().map_err(wrong)?;
        let mut limited = parameters.clone();
        limited.name_constraints = Some(only(gateway_hosts));
        limited.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        // The default serial number comes from the key, and two certificates of one issuer must not share it.
        let serial = u64::from_le_bytes(crate::random()?);
        limited.serial_number = Some((serial | 1).into());
        Ok(Self {
            certificate: parameters.self_signed(&key).map_err(wrong)?.pem(),
            certificate_for_clients: limited.self_signed(&key).map_err(wrong)?.pem(),
            key: key.serialize_pem(),
            issuer: Issuer::new(parameters, key),
        })
    }

    /// A certificate for the process `name` on a host, and its key.
    pub fn issue(&self, name: &str, host: &str) -> Result<(String, String), SetupError> {
        let key = generate_key()?;
        Ok((sign(&self.issuer, name, host, &key)?, key.serialize_pem()))
    }
}

/// An authority as its files have it, in PEM.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Signer {
    pub certificate: String,
    pub key: String,
}

impl Signer {
    /// Finds the certificate of a key. A folder has several while its authority is being replaced.
    pub fn among(certificates: &[String], key: String) -> Result<Self, SetupError> {
        let pair = KeyPair::from_pem(&key).map_err(damaged)?;
        let has_key = |certificate: &&String| {
            parse_x509_pem(certificate.as_bytes()).is_ok_and(|(_, pem)| {
                pem.parse_x509()
                    .is_ok_and(|parsed| *parsed.public_key().subject_public_key.data == *pair.public_key_raw())
            })
        };
        let certificate =
            certificates.iter().find(has_key).ok_or_else(|| damaged("no certificate belongs to the key"))?;
        Ok(Self { certificate: certificate.clone(), key })
    }

    /// A certificate for the server on a host, and its key.
    pub fn issue(&self, host: &str) -> Result<(String, String), SetupError> {
        let key = generate_key()?.serialize_pem();
        Ok((self.certify(host, &key)?, key))
    }

    /// A certificate for the server on a host, which has this key.
    pub fn certify(&self, host: &str, key: &str) -> Result<String, SetupError> {
        let issuer = KeyPair::from_pem(&self.key).and_then(|key| Issuer::from_ca_cert_pem(&self.certificate, key));
        let key =
            KeyPair::from_pem(key).map_err(|error| SetupError(format!("the machine's key is damaged: {error}")))?;
        sign(&issuer.map_err(damaged)?, "server", host, &key)
    }
}

fn damaged(cause: impl Display) -> SetupError {
    SetupError(format!("the certificate authority's files are damaged: {cause}. Copy them from another machine"))
}

fn generate_key() -> Result<KeyPair, SetupError> {
    KeyPair::generate().map_err(|error| SetupError(format!("cannot create a key: {error}")))
}

fn sign(issuer: &Issuer<'_, KeyPair>, name: &str, host: &str, key: &KeyPair) -> Result<String, SetupError> {
    let wrong = |error: rcgen::Error| SetupError::new(format!("cannot create a certificate for {host}: {error}"));
    let mut parameters = CertificateParams::new(vec![host.to_owned()]).map_err(wrong)?;
    // OpenSSL would check an IP address here against the constraints for host names.
    parameters.distinguished_name.push(DnType::CommonName, format!("Lockstep {name}"));
    parameters.is_ca = IsCa::ExplicitNoCa;
    parameters.use_authority_key_identifier_extension = true;
    parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    parameters.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    Ok(parameters.signed_by(key, issuer).map_err(wrong)?.pem())
}

/// Constraints hold only for the kinds of names that they mention. So both host names and IP addresses must appear.
fn only(hosts: &[&str]) -> NameConstraints {
    let subtree = |host: &&str| match host.parse() {
        Ok(IpAddr::V4(ip)) => GeneralSubtree::IpAddress(CidrSubnet::V4(ip.octets(), [0xff; 4])),
        Ok(IpAddr::V6(ip)) => GeneralSubtree::IpAddress(CidrSubnet::V6(ip.octets(), [0xff; 16])),
        Err(_) => GeneralSubtree::DnsName((*host).to_owned()),
    };
    let permitted_subtrees = hosts.iter().chain(&[NO_HOST]).map(subtree).collect();
    let all_addresses = [CidrSubnet::V4([0; 4], [0; 4]), CidrSubnet::V6([0; 16], [0; 16])];
    let has_address = hosts.iter().any(|host| host.parse::<IpAddr>().is_ok());
    let excluded_subtrees = if has_address { Vec::new() } else { all_addresses.map(GeneralSubtree::IpAddress).into() };
    NameConstraints { permitted_subtrees, excluded_subtrees }
}
