//! The providers of single sign-on at which anybody can create an account.

use url::Url;

const HOSTS: [&str; 11] = [
    "accounts.google.com",
    "api.login.yahoo.com",
    "appleid.apple.com",
    "codeberg.org",
    "gitea.com",
    "github.com",
    "gitlab.com",
    "login.salesforce.com",
    "slack.com",
    "www.facebook.com",
    "www.linkedin.com",
];

/// At Microsoft, the first part of the path names the tenant.
const MICROSOFT: &str = "login.microsoftonline.com";
/// The last one is the id of the tenant for personal accounts.
const SHARED_TENANTS: [&str; 4] = ["common", "organizations", "consumers", "9188040d-6c67-4c5b-b112-36a304b66dad"];

pub fn contains(issuer: &Url) -> bool {
    let host = issuer.host_str().unwrap_or_default().trim_end_matches('.');
    let tenant = issuer.path_segments().and_then(|mut parts| parts.next()).unwrap_or_default().to_lowercase();
    HOSTS.contains(&host) || (host == MICROSOFT && SHARED_TENANTS.contains(&tenant.as_str()))
}
