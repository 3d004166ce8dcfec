//! `lockstep user bring-back` and `lockstep user confirm`: list what is suspended, and decide about it.

use super::invitations::Link;
use super::lookup::account;
use super::target::{Output, Target};
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{counted, join_non_empty, moment, safe};
use lockstep_api::v1::suspensions::SuspensionList;
use lockstep_chat::{
    Account, BringBack, ConfirmPerson, CreatePasswordLink, Label, SuspendedAccount, SuspendedToken, SuspensionReason,
    Suspensions, TokenCause, TokenKind, WaitingPerson,
};
use lockstep_console::output::complain;
use lockstep_parse::instants::instant;
use serde_json::json;

fn reason_text(reason: &SuspensionReason) -> String {
    match reason {
        SuspensionReason::Directory => "deactivated by the directory".to_owned(),
        SuspensionReason::Unconfirmed => "matched only by its email address".to_owned(),
        SuspensionReason::Theft(stolen) => format!("the thief of {stolen} may hold it"),
    }
}

fn waiting_text(WaitingPerson { source, name, address }: &WaitingPerson) -> String {
    let name = name.as_ref().map_or("somebody", Label::as_str);
    let address = address.as_ref().map(|address| format!(" <{}>", address.as_str())).unwrap_or_default();
    format!("{name}{address} of {} waits for it", source.name())
}

fn account_line(one: &SuspendedAccount) -> String {
    let Account { user, display_name, is_admin, .. } = &one.account;
    let mut facts = Vec::from_iter(is_admin.then(|| "admin".to_owned()));
    facts.extend(one.is_app.then(|| "app".to_owned()));
    facts.extend(one.reasons.iter().map(reason_text));
    facts.extend(one.is_inactive.then(|| "still inactive there".to_owned()));
    facts.extend(one.waiting.as_ref().map(waiting_text));

    let name = display_name.as_ref().map(Label::to_string).unwrap_or_default();
    let until = one.until.map(|until| format!("until {}", moment(instant(until)))).unwrap_or_default();
    join_non_empty([user.to_string(), name, facts.join(", "), until], "  ")
}

fn token_line((SuspendedToken { token, cause }, is_of_app): &(SuspendedToken, bool)) -> String {
    let (owner, id) = (&token.user, token.id);
    let cause = match cause {
        TokenCause::Account => "its account is suspended".to_owned(),
        TokenCause::Maker(maker) => format!("{maker} knows its secret"),
        TokenCause::Theft(stolen) => format!("the thief of {stolen} may know its secret"),
    };
    let end = format!("create another one, and revoke this one: lockstep token revoke {owner} {id}");
    match &token.kind {
        TokenKind::Webhook { channel } => format!("a webhook of {channel}  {cause}; {end}"),
        _ if *is_of_app => format!("the app {owner}  {cause}; replace it: lockstep app renew {owner}"),
        _ => format!("a token of {owner}  {cause}; {end}"),
    }
}

pub fn lines(all: &Suspensions) -> Vec<String> {
    all.accounts.iter().map(account_line).chain(all.tokens.iter().map(token_line)).collect()
}

async fn list(operator: &Operator) -> Result<Output, CommandError> {
    let all = operator.service().suspensions().await?;
    let mut lines = lines(&all);
    lines.extend(lines.is_empty().then(|| "Nothing is suspended, and nobody is waiting".to_owned()));
    if !all.unconfirmed.is_empty() {
        let accounts = counted(all.unconfirmed.len(), "unused account");
        lines.push(format!("`lockstep user confirm --unused` confirms the email addresses of {accounts} in advance"));
    }

    let mut answer = json!(SuspensionList::from(&all));
    let is_withheld = |one: &&SuspendedAccount| one.reasons.contains(&SuspensionReason::Directory);
    answer["withheld"] = all.accounts.iter().filter(is_withheld).map(|one| one.account.user.as_str()).collect();
    Ok((answer, lines))
}

/// One refusal does not stop the other names. `decide` returns the answer and the lines for one account.
async fn decide_each(
    operator: &Operator,
    handles: &[String],
    decide: impl AsyncFn(Account) -> Result<Output, CommandError>,
) -> Result<Output, CommandError> {
    let mut decided = Vec::new();
    let mut answers = Vec::new();
    let mut lines = Vec::new();
    let mut failures = Vec::new();
    for handle in handles {
        let decision = async {
            let account = account(operator, handle).await?;
            Ok::<_, CommandError>((account.user.clone(), decide(account).await?))
        };
        match decision.await {
            Ok((user, (answer, more))) => {
                decided.push(user);
                answers.push(answer);
                lines.extend(more);
            }
            Err(failure) => failures.push(failure.to_string()),
        }
    }

    if failures.is_empty() {
        return Ok((json!({ "handles": decided, "accounts": answers }), lines));
    }
    for line in lines.iter().flat_map(|line| line.lines()) {
        complain(format_args!("lockstep: {}", safe(line)));
    }
    Err(CommandError::new(failures.join("\n")))
}

async fn resume(operator: &Operator, account: Account, all: &Suspensions) -> Result<Output, CommandError> {
    let Account { user, display_name, .. } = &account;
    if operator.service().prepare_return_in_version_13(user).await? {
        operator.write(BringBack { user: user.clone() }).await?;
    }

    let name = display_name.as_ref().map(|name| format!(" ({name})")).unwrap_or_default();
    let mut lines = vec![format!("{user}{name} is back")];
    if all.accounts.iter().any(|one| one.is_app && one.account.user == *user) {
        lines.push(format!("The app needs new secrets: lockstep app renew {user}"));
    }
    if !operator.service().needs_link(user).await? {
        return Ok((json!({ "handle": user.as_str() }), lines));
    }

    let link = Link::create(operator, user, |link| CreatePasswordLink { user: user.clone(), link }).await?;
    let (answer, link_lines) = link.finish(operator, false).await;
    lines.extend(link_lines);
    Ok((answer, lines))
}

pub async fn bring_back(target: &Target, handles: &[String]) -> Result<Output, CommandError> {
    let operator = &target.operator()?;
    if handles.is_empty() {
        return list(operator).await;
    }

    let all = operator.service().suspensions().await?;
    decide_each(operator, handles, async |account| resume(operator, account, &all).await).await
}

async fn decide_identities(
    operator: &Operator,
    handles: &[String],
    is_same_person: bool,
) -> Result<Output, CommandError> {
    let decide = async |Account { user, .. }| {
        operator.write(ConfirmPerson { user: user.clone(), is_same_person }).await?;
        let result =
            if is_same_person { "is confirmed" } else { "stays closed to the newcomer, who gets a new account" };
        Ok((json!({ "handle": user.as_str() }), vec![format!("{user} {result}")]))
    };
    decide_each(operator, handles, decide).await
}

/// `with_unused` adds all accounts that can be confirmed in advance.
pub async fn confirm(target: &Target, handles: &[String], with_unused: bool) -> Result<Output, CommandError> {
    let operator = &target.operator()?;
    let mut handles = handles.to_vec();
    if with_unused {
        handles.extend(operator.service().suspensions().await?.unconfirmed.iter().map(ToString::to_string));
    } else if handles.is_empty() {
        return list(operator).await;
    }
    decide_identities(operator, &handles, true).await
}

pub async fn keep_apart(
    target: &Target,
    handles: &[String],
    confirmation: &Confirmation,
) -> Result<Output, CommandError> {
    let operator = &target.operator()?;
    let mut losses = Vec::new();
    for handle in handles {
        let Account { user, is_disabled, .. } = account(operator, handle).await?;
        losses
            .extend(is_disabled.then(|| format!("{user} is removed, and loses the role and the credentials for good")));
    }
    confirmation.require(&losses).await?;
    decide_identities(operator, handles, false).await
}
