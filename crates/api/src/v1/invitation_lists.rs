//! Invites the people of a list. A faulty entry does not affect the others.

use super::invitations::{Invitation, Mailing, invite_by};
use actix_web::http::Method;
use futures_util::StreamExt;
use lockstep_chat::{AddUser, ChangeUser, CreatePasswordLink, Invitee, ReadInvitee, TokenHash, UserChange, UserName};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_parse::people_list::{self, Person};
use serde::{Deserialize, Serialize};
use std::collections::HashSet;
use utoipa::ToSchema;

/// How many invitations are written concurrently, so that they share disk flushes.
const AT_ONCE: usize = 16;

parameters! {
    /// Invites up to 200 people. Repeating the request replaces the unused links of those with an email address or a
    /// username.
    ///
    /// A list never gives an existing account a new email address, because the invitation link opens that account's
    /// direct messages. A username that was derived from a name is left out if it is taken, because that account could
    /// hold another person's private conversations.
    pub(super) struct InviteList {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PeopleList {
    /// Each line has a name, an email address, a `@username`, or several of these. A table with headings works too.
    list: String,
    /// Only shows how the list is read.
    #[serde(default)]
    dry_run: bool,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for PeopleList {
    const EXAMPLE: &str = r#"{"list": "Maria Roe <maria@example.org>", "dry_run": true}"#;
}

#[derive(Default, Serialize, ToSchema)]
struct ListedPerson {
    /// Counted from 1.
    line: usize,
    /// The person, as the list has it.
    text: String,
    handle: Option<String>,
    /// Whether the link opens an unused account that exists, such as an imported one.
    existing: bool,
    invitation: Option<Invitation>,
    /// Why the person is left out.
    error: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct ListedPeople {
    people: Vec<ListedPerson>,
}

/// The person to invite, and whether the account exists. The inner error is the reason to leave the person out.
async fn find(context: &Context<'_>, person: Person) -> Result<Result<(Person, bool), String>, ApiError> {
    let read =
        ReadInvitee { user: person.user.clone(), is_guessed: person.is_guessed, address: person.address.clone() };
    let found = context.read(read.clone()).await?;
    // An existing account's link opens its private messages, and a list is easily misread. So the link is not mailed to
    // an address that may be somebody else's.
    if let (Invitee::Awaited { user, owns_address: false }, Some(_)) = (&found, &person.address)
        && context.read(ReadInvitee { is_guessed: true, ..read }).await? != found
    {
        return Ok(Err(format!(
            "@{user} exists without this email address; list only @{user}, and send the link yourself"
        )));
    }
    Ok(match found {
        Invitee::New if !person.user.is_reserved() => Ok((person, false)),
        Invitee::Awaited { user, .. } if user == UserName::webhook() => {
            Err(format!("@{user} is the account of incoming webhooks"))
        }
        Invitee::Awaited { user, owns_address } => {
            let address = if owns_address { None } else { person.address };
            Ok((Person { user, address, name: None, ..person }, true))
        }
        Invitee::Active(user) => Err(format!("@{user} is in the team already")),
        Invitee::Removed => {
            Err("this account is suspended or removed; for the same person, bring it back in the list of accounts"
                .to_owned())
        }
        Invitee::New | Invitee::Namesake => {
            Err(format!("@{} is taken; add this person's username, with @ before it", person.user))
        }
    })
}

async fn invite(
    context: &Context<'_>,
    Person { user, name, address, .. }: Person,
    exists: bool,
) -> Result<Invitation, ApiError> {
    let store = async |link: TokenHash| {
        let user = user.clone();
        let link = link.into();
        match exists {
            true => context.write_with_fresh_key(CreatePasswordLink { user, link }).await.map(drop),
            false => context.write_with_fresh_key(AddUser { user, is_admin: false, link }).await.map(drop),
        }
    };
    let is_wanted = context.api.outgoing.has_mail() && (exists || address.is_some());
    let invitation = invite_by(context, (&user, Mailing { address, is_wanted }), store).await?;
    if name.is_some() {
        // A failure is ignored, so that the caller still gets the link. The link's page asks for the name again.
        let _ = context.write_with_fresh_key(ChangeUser { user, change: UserChange::DisplayName(name).into() }).await;
    }
    Ok(invitation)
}

async fn plan(context: &Context<'_>, list: &str) -> Result<Vec<(ListedPerson, Option<Person>)>, ApiError> {
    let mut all = Vec::new();
    let mut seen = HashSet::new();
    let mut addresses = HashSet::new();
    for entry in people_list::entries(list)? {
        let found = match entry.person() {
            Ok(Person { address: Some(address), .. }) if !addresses.insert(address.as_str().to_lowercase()) => {
                Err("this email address is on the list twice; give each person their own".to_owned())
            }
            Ok(person) => find(context, person).await?,
            Err(invalid) => Err(invalid.reason.to_string()),
        };
        let row = ListedPerson { line: entry.line, text: entry.text(), ..ListedPerson::default() };
        all.push(match found {
            Ok((person, existing)) if seen.insert(person.user.clone()) => {
                (ListedPerson { handle: Some(person.user.to_string()), existing, ..row }, Some(person))
            }
            Ok((Person { user, .. }, _)) => {
                let error = format!("@{user} is on the list twice; for another person, add another username");
                (ListedPerson { error: Some(error), ..row }, None)
            }
            Err(error) => (ListedPerson { error: Some(error), ..row }, None),
        });
    }
    Ok(all)
}

impl Endpoint for InviteList {
    const SPEC: Spec = Spec::new("invite_list", Method::POST, "/v1/invitations", Rights::Admin).confirmed();
    type Body = PeopleList;
    type Answer<'a> = ListedPeople;

    async fn handle(self, context: &Context<'_>, PeopleList { list, dry_run, password }: PeopleList) -> Answered<Self> {
        context.require_admin().await?;
        if !dry_run {
            confirm_admin(context, password).await?;
        }
        let rows = futures_util::stream::iter(plan(context, &list).await?).map(|(row, person)| async move {
            if dry_run {
                return row;
            }
            let Some(person) = person else { return row };
            match invite(context, person, row.existing).await {
                Ok(invitation) => ListedPerson { invitation: Some(invitation), ..row },
                Err(error) => ListedPerson { error: Some(error.detail()), ..row },
            }
        });
        Reply::of(&ListedPeople { people: rows.buffered(AT_ONCE).collect().await })
    }
}
