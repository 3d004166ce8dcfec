//! Chooses the handle of a new group.
//!
//! A handle is ASCII, and no script is romanised. The first name in Latin letters wins: the title, or else another name
//! from the directory. Then comes the Latin part of the title, and last a short hash of the title.
//!
//! For example, `Vertrieb Süd / Büro` becomes `vertrieb-sud-buro`. For a title such as `営業部`, the LDAP attribute `mail`
//! or `sAMAccountName` supplies the name. People can still type `@営業`, because the web app also suggests groups by
//! title.

use super::wished_handle;
use lockstep_chat::UserName;
use lockstep_text::fold;

const SIGNS: [char; 3] = ['.', '_', '-'];

/// The ASCII words of a folded name, with one sign between them.
fn joined(name: &str) -> String {
    let mut handle = String::new();
    for letter in name.replace([' ', '/', '@', '+'], "-").chars() {
        let is_sign = SIGNS.contains(&letter);
        if is_sign && handle.ends_with(SIGNS) {
            handle.pop();
            handle.push('-');
        } else if is_sign || letter.is_ascii_alphanumeric() {
            handle.push(letter);
        }
    }
    handle
}

fn is_latin(folded: &str) -> bool {
    folded.chars().all(|letter| letter.is_ascii() || !letter.is_alphanumeric())
}

/// `Backend Team` gets `backend-team`, and Keycloak's `/eng/backend` gets `eng-backend`.
pub(super) fn handle_of(title: &str, other_names: &[String]) -> UserName {
    let names = std::iter::once(title).chain(other_names.iter().map(String::as_str)).map(fold);
    // The number in `営業1課` tells nothing by itself.
    let partly_latin = Some(fold(title)).filter(|title| title.contains(|letter: char| letter.is_ascii_alphabetic()));
    let wishes = Vec::from_iter(names.filter(|name| is_latin(name)).chain(partly_latin).map(|name| joined(&name)));

    let hash = blake3::hash(title.as_bytes()).to_hex();
    wished_handle(wishes.iter().map(String::as_str), &format!("group-{:.4}", hash.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn a_run_of_signs_becomes_one_hyphen() {
        for (title, handle) in [
            ("Vertrieb Süd / Büro", "vertrieb-sud-buro"),
            ("Sales & Marketing – EMEA", "sales-marketing-emea"),
            ("/eng/backend", "eng-backend"),
            ("C++ (St. Gallen)", "c-st-gallen"),
            ("dev_ops.eu", "dev_ops.eu"),
            ("2027", "2027"),
            ("ＩＴ部", "it"),
        ] {
            assert_eq!(handle_of(title, &[]).as_str(), handle);
        }
    }

    #[test]
    fn a_title_in_another_script_takes_another_name_or_a_hash() {
        let others = ["営業".to_owned(), "Eigyo".to_owned()];
        let handles = ["営業部", "IT営業", "Sales"].map(|title| handle_of(title, &others).to_string());
        assert_eq!(handles, ["eigyo", "eigyo", "sales"]);

        let hashed = ["営業部", "開発部", "営業1課", "Отдел 1", "!"].map(|title| handle_of(title, &[]).to_string());
        assert!(hashed.iter().all(|handle| handle.starts_with("group-") && handle.len() == 10), "{hashed:?}");
        assert_eq!(BTreeSet::from(hashed).len(), 5);
    }
}
