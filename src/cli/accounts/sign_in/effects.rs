//! The people whom a change of the sign-in locks out.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use lockstep_chat::{ChangeSignIn, PasswordUse, Provider, ReadSignIn, SignInRules};

pub async fn of(operator: &Operator, old: &SignInRules, change: &ChangeSignIn) -> Result<Vec<String>, CommandError> {
    Ok(match change {
        ChangeSignIn::Provider(new) => of_provider(old.provider.as_ref(), new.as_deref()),
        ChangeSignIn::Passwords(PasswordUse::Off) if old.provider.is_some() && old.passwords != PasswordUse::Off => {
            Vec::from_iter(locked_out_admins(operator).await?)
        }
        ChangeSignIn::RequiresFactor(true) if !old.requires_factor => {
            vec!["this signs out all people who have a password but no two-factor authentication".to_owned()]
        }
        ChangeSignIn::Passwords(_) | ChangeSignIn::RequiresFactor(_) | ChangeSignIn::SsoPasskeys(_) => Vec::new(),
    })
}

fn of_provider(old: Option<&Provider>, new: Option<&Provider>) -> Vec<String> {
    let mut all = Vec::new();
    let Some(old) = old else { return all };
    let Some(new) = new.filter(|new| (&new.issuer, &new.client_id) == (&old.issuer, &old.client_id)) else {
        all.push(format!("people who sign in only through the client {} lose that way in", old.client_id));
        return all;
    };

    let lists = [
        ("--domain", &old.domains, &new.domains),
        ("--group", &old.groups, &new.groups),
        ("--scope", &old.scopes, &new.scopes),
    ];
    for (flag, before, after) in lists {
        all.extend(
            before.iter().filter(|value| !after.contains(value)).map(|value| format!("this drops {flag} {value}")),
        );
    }

    let switches = [
        ("--anyone", old.allows_anyone && !new.allows_anyone),
        ("--trust-addresses", old.trusts_addresses && !new.trusts_addresses),
        ("--groups-claim", old.groups_claim != new.groups_claim && new.groups_claim == "groups"),
    ];
    all.extend(switches.iter().filter(|(_, is_dropped)| *is_dropped).map(|(flag, _)| format!("this drops {flag}")));
    all
}

async fn locked_out_admins(operator: &Operator) -> Result<Option<String>, CommandError> {
    let mut names = Vec::new();
    for admin in operator.service().admins().await? {
        if !operator.read(ReadSignIn::User(admin.clone())).await?.is_connected {
            names.push(admin.to_string());
        }
    }

    let names = names.join(", ");
    Ok((!names.is_empty()).then(|| {
        format!("these admins have never signed in at the provider, and can no longer use their passwords: {names}")
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{Concealed, Label};

    fn provider(issuer: &str, domains: &[&str]) -> Provider {
        Provider {
            name: Label::new("Provider").expect("a label"),
            issuer: issuer.to_owned(),
            client_id: "chat".to_owned(),
            client_secret: Concealed("secret".to_owned()),
            scopes: Vec::new(),
            domains: domains.iter().map(ToString::to_string).collect(),
            groups: Vec::new(),
            groups_claim: "groups".to_owned(),
            allows_anyone: domains.is_empty(),
            trusts_addresses: false,
        }
    }

    #[test]
    fn a_repeated_set_up_names_only_what_it_drops() {
        let old = provider("https://id.example.org", &["a.example", "b.example"]);
        let effects = |new: Provider| of_provider(Some(&old), Some(&new));

        assert_eq!(effects(provider(&old.issuer, &["a.example", "b.example", "c.example"])), [""; 0]);
        assert_eq!(effects(provider(&old.issuer, &["a.example"])), ["this drops --domain b.example"]);
        assert!(effects(Provider { client_id: "other".to_owned(), ..old.clone() })[0].contains("the client chat lose"));
        assert_eq!(of_provider(Some(&old), None).len(), 1);
    }
}
