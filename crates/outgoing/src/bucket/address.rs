//! Reads the address of a bucket in the forms that providers print.

use rusty_s3::UrlStyle;
use serde::{Deserialize, Serialize};
use std::fmt;
use url::Url;

const FORM: &str = "write the URL as https://HOST/BUCKET or s3://BUCKET. A folder of a-z, 0-9, dot, _ and - may follow";
/// Most servers without regions accept this one.
const USUAL_REGION: &str = "us-east-1";
/// These providers print `BUCKET.REGION.DOMAIN`. At other domains, a host of that form may be a server with many buckets.
const REGIONAL_DOMAINS: [&str; 3] = [".your-objectstorage.com", ".digitaloceanspaces.com", ".linodeobjects.com"];

/// `https://HOST/BUCKET/FOLDER`, `https://BUCKET.s3.HOST/FOLDER`, or for Amazon `s3://BUCKET/FOLDER`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketAddress(String);

impl fmt::Display for BucketAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl BucketAddress {
    pub fn parse(typed: &str) -> Result<Self, String> {
        let address = Self(typed.trim().trim_end_matches('/').to_owned());
        address.open(USUAL_REGION).map(|_| address)
    }

    /// The region in a host such as `s3.eu-central-1.amazonaws.com`, or else the usual one.
    pub fn likely_region(&self) -> String {
        let url = Url::parse(&self.0).ok();
        let labels = url.as_ref().and_then(Url::host_str).unwrap_or_default().split('.');
        let is_region = |label: &&str| label.contains('-') && label.ends_with(|sign: char| sign.is_ascii_digit());
        labels.skip_while(|label| *label != "s3").find(is_region).unwrap_or(USUAL_REGION).to_owned()
    }

    /// Also returns the prefix of all names, which is empty or ends with a slash.
    pub(super) fn open(&self, region: &str) -> Result<(rusty_s3::Bucket, String), String> {
        let url = Url::parse(&self.0).map_err(|_| FORM)?;
        if !url.username().is_empty() || url.password().is_some() || url.query().is_some() || url.fragment().is_some() {
            return Err(format!("{FORM}. Credentials have flags of their own"));
        }
        let host = url.host_str().ok_or(FORM)?;
        let mut path = Vec::from_iter(url.path().split('/').filter(|part| !part.is_empty()));
        let server = |host: &str| format!("{}://{host}:{}", url.scheme(), url.port_or_known_default().unwrap_or(443));
        let (server, style, name) = match (url.scheme(), end_of_bucket(host)) {
            ("s3", _) => (format!("https://s3.{region}.amazonaws.com"), UrlStyle::Path, host),
            ("http" | "https", Some(end)) => (server(&host[end + 1..]), UrlStyle::VirtualHost, &host[..end]),
            ("http" | "https", None) if !path.is_empty() => (server(host), UrlStyle::Path, path.remove(0)),
            _ => return Err(FORM.to_owned()),
        };
        // Servers differ in how they encode other characters in a listing.
        let is_plain = |part: &&str| part.bytes().all(|sign| sign.is_ascii_alphanumeric() || b"._-".contains(&sign));
        if !path.iter().chain([&name]).all(is_plain) {
            return Err(FORM.to_owned());
        }
        let server = Url::parse(&server).map_err(|_| FORM)?;
        let bucket = rusty_s3::Bucket::new(server, style, name.to_owned(), region.to_owned()).map_err(|_| FORM)?;
        Ok((bucket, path.iter().map(|part| format!("{part}/")).collect()))
    }
}

/// `None` unless the host begins with the name of a bucket.
fn end_of_bucket(host: &str) -> Option<usize> {
    if let Some(with_region) = REGIONAL_DOMAINS.into_iter().find_map(|domain| host.strip_suffix(domain)) {
        return with_region.rfind('.');
    }
    host.find(".s3.").or_else(|| host.find(".s3-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_usual_form_leads_to_its_bucket() {
        for (typed, url) in [
            ("http://10.0.0.1:3900/team/", "http://10.0.0.1:3900/team/"),
            ("https://s3.us-west-004.example.com/team/a/b", "https://s3.us-west-004.example.com/team/a/b/"),
            ("https://team.s3.eu-west-1.example.com/a", "https://team.s3.eu-west-1.example.com/a/"),
            (" s3://team/a", "https://s3.us-east-1.amazonaws.com/team/a/"),
        ] {
            let address = BucketAddress::parse(typed).expect("an address");
            let (bucket, prefix) = address.open(&address.likely_region()).expect("a bucket");
            assert_eq!(format!("{}{prefix}", bucket.base_url()), url);
            assert!(url.contains(bucket.region()) || !url.contains("s3."), "{typed}");
        }
        for typed in ["https://example.com", "ftp://a/b", "https://key:secret@a/b", "https://a/b/my backups", "a/b"] {
            assert!(BucketAddress::parse(typed).is_err_and(|why| !why.contains("secret")), "{typed}");
        }
    }

    #[test]
    fn a_bucket_may_stand_before_the_region_of_its_provider() {
        for (typed, folder) in [
            ("https://team.fsn1.your-objectstorage.com", ""),
            ("https://team.fsn1.your-objectstorage.com/a", "a/"),
            ("https://fsn1.your-objectstorage.com/team/a", "a/"),
            ("https://team.nyc3.digitaloceanspaces.com/a", "a/"),
            ("https://team.us-east-1.linodeobjects.com/a", "a/"),
            ("https://store.fsn1.example.com/team/a", "a/"),
        ] {
            let (bucket, prefix) = BucketAddress::parse(typed).expect(typed).open(USUAL_REGION).expect(typed);
            assert_eq!((bucket.name(), prefix.as_str()), ("team", folder), "{typed}");
            assert_eq!(format!("{}{prefix}", bucket.base_url()), format!("{typed}/"));
        }
        assert!(BucketAddress::parse("https://fsn1.your-objectstorage.com").is_err());
    }
}
