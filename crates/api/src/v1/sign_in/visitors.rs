//! Reads a person out of the provider's claims, and applies the allowed domains and groups.

use crate::parse::names;
use lockstep_chat::{Invalid, LABEL_CHARS_MAX, Label, Provider, SubjectHash, TokenHash, UserName, Visitor};
use lockstep_outgoing::openid::Claims;

/// A private Google account can have a company's address, and keeps it for ever. Only managed accounts have `hd`.
const GOOGLE: &str = "https://accounts.google.com";

/// The claims that are worth a further request.
pub(super) fn wanted_claims(provider: &Provider) -> Vec<&str> {
    ["email"].into_iter().chain((!provider.groups.is_empty()).then_some(provider.groups_claim.as_str())).collect()
}

fn display_name(text: &str) -> Option<Label> {
    Label::new(String::from_iter(text.chars().filter(|sign| !sign.is_control()).take(LABEL_CHARS_MAX)).trim()).ok()
}

pub(super) fn of(provider: &Provider, claims: &Claims, voucher: Option<TokenHash>) -> Result<Visitor, Invalid> {
    let address = claims.text("email").and_then(|text| names::email(text).ok());
    let is_managed = provider.issuer != GOOGLE || claims.has("hd");
    let is_owned = is_managed || address.as_ref().is_some_and(|one| one.as_str().ends_with("@gmail.com"));
    let is_verified = is_owned && claims.is_verified().unwrap_or(provider.trusts_addresses);
    let domain = address.as_ref().filter(|_| is_verified && is_managed).and_then(|one| one.as_str().rsplit('@').next());
    let is_allowed = provider.allows_anyone
        || provider.domains.iter().any(|allowed| Some(allowed.as_str()) == domain)
        || claims.list(&provider.groups_claim).any(|group| provider.groups.iter().any(|allowed| allowed == group));
    let subject = format!("{}\0{}", provider.issuer, claims.text("sub").unwrap_or_default());
    let wish = ["preferred_username", "email", "name"].iter().find_map(|name| names::guess_handle(claims.text(name)?));
    let handle = match wish {
        // The store numbers the other reserved handles.
        Some(handle) if handle == UserName::webhook() => UserName::handle("webhook2")?,
        Some(handle) => handle,
        None => UserName::handle("user")?,
    };
    Ok(Visitor {
        issuer: provider.issuer.clone(),
        subject: SubjectHash(*blake3::hash(subject.as_bytes()).as_bytes()),
        address,
        is_verified,
        is_allowed,
        handle,
        name: claims.text("name").and_then(display_name),
        voucher,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::Concealed;
    use serde_json::json;

    #[test]
    fn a_domain_counts_only_for_a_verified_address_that_the_company_manages() {
        let provider = Provider {
            name: Label::new("Google").expect("a name"),
            issuer: GOOGLE.to_owned(),
            client_id: String::new(),
            client_secret: Concealed(String::new()),
            scopes: Vec::new(),
            domains: vec!["acme.org".to_owned()],
            groups: vec!["chat".to_owned()],
            groups_claim: "roles".to_owned(),
            allows_anyone: false,
            trusts_addresses: true,
        };
        for (claims, is_allowed) in [
            (json!({ "email": "a@ACME.org", "hd": "acme.org" }), true),
            (json!({ "email": "a@acme.org", "hd": "acme.org", "email_verified": "false" }), false),
            (json!({ "email": "a@acme.org", "hd": "acme.org", "xms_edov": false }), false),
            (json!({ "email": "a@acme.org", "email_verified": true }), false),
            (json!({ "email": "a@notacme.org", "hd": "notacme.org" }), false),
            (json!({ "roles": "chat" }), true),
            (json!({ "roles": [7, "chatter"], "groups": ["chat"] }), false),
        ] {
            let visitor = of(&provider, &Claims(claims.as_object().expect("an object").clone()), None);
            assert_eq!(visitor.expect("a visitor").is_allowed, is_allowed, "{claims}");
        }
        for (address, is_verified) in [("a@acme.org", false), ("a@gmail.com", true)] {
            let claims = Claims([("email".to_owned(), json!(address))].into_iter().collect());
            assert_eq!(of(&provider, &claims, None).expect("a visitor").is_verified, is_verified);
        }
    }

    #[test]
    fn a_handle_keeps_the_letters_that_it_may_have() {
        let handles =
            ["Zoë O'Neil", "_Ada@acme.org", "李 明"].map(|text| names::guess_handle(text).map(|one| one.to_string()));
        assert_eq!(handles, [Some("zoe.oneil".to_owned()), Some("ada".to_owned()), None]);
    }
}
