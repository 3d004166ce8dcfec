//! Reads a person out of the provider's claims, and applies the allowed domains and groups.
//!
//! With Google, an allowed domain counts only for accounts of Google Workspace. A guest stays a guest if the groups
//! claim is missing. An admin can remove a synced group, but the next sign-in of a member brings it back.

use crate::maintenance::directory::SignOnOptions;
use crate::provisioning::{label, new_group, wished_handle};
use lockstep_chat::{CLAIMED_GROUPS_MAX, EmailAddress, NewGroup, Provider, Source, SubjectHash, TokenHash, Visitor};
use lockstep_outgoing::openid::{Claims, GOOGLE};
use lockstep_parse::names;
use std::collections::BTreeSet;

const GROUP_BYTES_MAX: usize = 256;

/// The team's rules for one person's claims.
pub struct ClaimRules<'a> {
    pub provider: &'a Provider,
    pub options: &'a SignOnOptions,
    pub claims: &'a Claims,
}

impl ClaimRules<'_> {
    fn address(&self) -> Option<EmailAddress> {
        self.claims.text("email").and_then(|text| names::email(text).ok())
    }

    /// A private Google account can have a company's address, and keeps it for ever. Only managed accounts have `hd`.
    fn is_managed(&self) -> bool {
        self.provider.issuer != GOOGLE || self.claims.has("hd")
    }

    fn is_verified(&self) -> bool {
        let is_owned = self.is_managed() || self.address().is_some_and(|one| one.as_str().ends_with("@gmail.com"));
        is_owned
            && (self.options.ignores_verification
                || self.claims.is_verified().unwrap_or(self.provider.trusts_addresses))
    }

    fn domain(&self) -> Option<String> {
        Some(self.address()?.as_str().rsplit('@').next()?.to_owned())
    }

    fn is_allowed(&self) -> bool {
        let Provider { allows_anyone, domains, groups, groups_claim, .. } = self.provider;
        *allows_anyone
            || self.domain().is_some_and(|domain| self.is_verified() && self.is_managed() && domains.contains(&domain))
            || self.claims.list(groups_claim).any(|group| groups.iter().any(|allowed| allowed == group))
    }

    pub fn is_outside(&self) -> bool {
        !self.is_allowed() && self.provider.has_restrictions()
    }

    fn lacks_groups(&self) -> bool {
        let are_used = !self.provider.groups.is_empty() || self.options.group_prefix.is_some();
        are_used && !self.claims.has(&self.provider.groups_claim)
    }

    /// Whether the UserInfo endpoint can add nothing that counts. Okta says only there that an address is verified.
    pub fn is_complete(&self) -> bool {
        let is_decided = self.claims.is_verified().is_some() || self.options.ignores_verification;
        self.claims.has("email") && is_decided && !self.lacks_groups()
    }

    /// Whether the sign-in may go on although that endpoint has failed. A missing address could split a person in two.
    pub fn is_enough(&self) -> bool {
        self.claims.has("email") && self.is_allowed() && !(self.options.group_prefix.is_some() && self.lacks_groups())
    }

    pub fn visitor(&self, voucher: Option<TokenHash>) -> Visitor {
        let subject = format!("{}\0{}", self.provider.issuer, self.claims.text("sub").unwrap_or_default());
        let texts = ["preferred_username", "email", "name"].into_iter().filter_map(|name| self.claims.text(name));
        Visitor {
            issuer: self.provider.issuer.clone(),
            subject: SubjectHash(*blake3::hash(subject.as_bytes()).as_bytes()),
            address: self.address(),
            is_verified: self.is_verified(),
            is_allowed: self.is_allowed(),
            handle: wished_handle(texts, "user"),
            name: self.claims.text("name").and_then(label),
            voucher,
        }
    }

    /// `None` if the team does not follow the claim. Many providers leave an empty claim out.
    ///
    /// # Errors
    /// The list is not whole. A missing group might be one of guests, so the sign-in must not go on.
    pub fn groups(&self) -> Result<Option<Vec<NewGroup>>, String> {
        let Some(prefix) = &self.options.group_prefix else { return Ok(None) };
        let claim = &self.provider.groups_claim;
        let names = self.claims.list(claim).filter(|name| name.starts_with(prefix) && name.len() <= GROUP_BYTES_MAX);
        let names = BTreeSet::from_iter(names);
        if self.claims.has_overflown(claim) || names.len() > CLAIMED_GROUPS_MAX {
            return Err(self.overflow());
        }
        let shown = |name: &str| Some(&name[prefix.len()..]).filter(|rest| !rest.is_empty()).unwrap_or(name).to_owned();
        Ok(Some(names.into_iter().map(|name| new_group(Source::Provider, name.to_owned(), &shown(name))).collect()))
    }

    fn overflow(&self) -> String {
        let next = "an admin can let it send only the groups assigned to the application";
        format!("you are in too many groups for the provider's claim `{}`; {next}", self.provider.groups_claim)
    }

    fn address_cause(&self) -> String {
        match (self.domain(), self.claims.is_verified()) {
            (None, _) => "the provider sent no email address in the claim `email`".to_owned(),
            (Some(_), _) if !self.is_managed() => "the provider sent no claim `hd`, so this is a private Google account".to_owned(),
            (Some(domain), _) if self.is_verified() => format!("the claim `email` has the domain {domain}"),
            (Some(_), Some(_)) => "the claim `email_verified` is false; if the provider never verifies, an operator adds --ignore-verification".to_owned(),
            (Some(_), None) => "the provider sent no claim `email_verified`; if users cannot change their email address there, an operator adds --trust-addresses".to_owned(),
        }
    }

    fn groups_cause(&self) -> String {
        let claim = &self.provider.groups_claim;
        if self.claims.has_overflown(claim) {
            self.overflow()
        } else if self.claims.has(claim) {
            format!("the claim `{claim}` has no allowed group")
        } else {
            format!("the provider sent no claim `{claim}`; if it needs a scope for that, an operator adds --scope")
        }
    }

    /// The claims that have kept the person out, for the person and for the admin who gets the question.
    pub fn causes(&self) -> Vec<String> {
        let needs_address = !self.provider.domains.is_empty() || (self.address().is_some() && !self.is_verified());
        let causes = [
            needs_address.then(|| self.address_cause()),
            (!self.provider.groups.is_empty()).then(|| self.groups_cause()),
        ];
        causes.into_iter().flatten().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{Concealed, Label};
    use serde_json::json;

    fn provider() -> Provider {
        Provider {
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
        }
    }

    #[test]
    fn a_list_of_groups_that_is_not_whole_refuses_the_sign_in() {
        let provider = &provider();
        let options = &SignOnOptions { group_prefix: Some(String::new()), ..SignOnOptions::default() };
        for (claims, is_whole) in [
            (json!({}), true),
            (json!({ "_claim_names": { "roles": "src1" } }), false),
            (json!({ "_claim_names": { "groups": "src1" } }), false),
            (json!({ "hasgroups": true }), false),
        ] {
            let claims = &Claims(claims.as_object().expect("an object").clone());
            assert_eq!(ClaimRules { provider, options, claims }.groups().is_ok(), is_whole);
        }
    }

    #[test]
    fn a_domain_counts_only_for_a_verified_address_that_the_company_manages() {
        let provider = provider();
        let visitor = |claims: serde_json::Value| {
            let claims = &Claims(claims.as_object().expect("an object").clone());
            ClaimRules { provider: &provider, options: &SignOnOptions::default(), claims }.visitor(None)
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
            assert_eq!(visitor(claims.clone()).is_allowed, is_allowed, "{claims}");
        }
        for (address, is_verified) in [("a@acme.org", false), ("a@gmail.com", true)] {
            assert_eq!(visitor(json!({ "email": address })).is_verified, is_verified);
        }
    }

    #[test]
    fn a_handle_keeps_the_letters_that_it_may_have() {
        let handles =
            ["Zoë O'Neil", "_Ada@acme.org", "李 明"].map(|text| names::guess_handle(text).map(|one| one.to_string()));
        assert_eq!(handles, [Some("zoe.oneil".to_owned()), Some("ada".to_owned()), None]);
    }
}
