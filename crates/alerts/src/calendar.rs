//! A person's shifts as a calendar feed (RFC 5545). Calendar programs cannot sign in, so the path has a secret.

use crate::proposals::team_now;
use crate::shifts::{Shift, shifts_around};
use actix_web::http::Method;
use actix_web::{HttpRequest, HttpResponse, ResponseError};
use futures_util::future::LocalBoxFuture;
use lockstep_chat::{By, Caller, Label, Packed, PagerBy, Proof, ReadOnCallTeams, ReadPagers, UserName};
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::caller;
use lockstep_gateway::json::instant;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;

const DAYS_AHEAD: u64 = 180;
const LINE_BYTES_MAX: usize = 75;

const HEAD: &str = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Lockstep//On call//EN\r\nX-WR-CALNAME:On call\r\n\
    REFRESH-INTERVAL;VALUE=DURATION:PT1H\r\nX-PUBLISHED-TTL:PT1H\r\n";
/// A calendar needs at least one component, and this one shows nothing.
const NO_EVENTS: &str = "BEGIN:VTIMEZONE\r\nTZID:UTC\r\nBEGIN:STANDARD\r\nDTSTART:19700101T000000\r\n\
    TZOFFSETFROM:+0000\r\nTZOFFSETTO:+0000\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

pub(crate) fn routes() -> Vec<Route> {
    let spec = Spec::new("shift_calendar", Method::GET, "/v1/shifts/{code}", Rights::Everybody).for_any_host();
    vec![Route { spec, handler: Handler::Foreign(Foreign { serve, refuse: |error| error.error_response() }) }]
}

fn serve(ForeignRequest { api, variables, request, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        let code = Packed(variables.get("code").unwrap_or_default().as_bytes().to_vec());
        match feed(api, request, code).await {
            Ok(text) => HttpResponse::Ok().content_type("text/calendar; charset=utf-8").body(text),
            Err(error) => error.error_response(),
        }
    })
}

async fn feed(api: &ClientApi, request: &HttpRequest, code: Packed) -> Result<String, ApiError> {
    caller::admit(api, request, None)?;
    let found = api.service.read_as_operator(ReadPagers { by: PagerBy::Calendar(code) }).await?.pop();
    let (user, _) = found.ok_or(ApiError::NotFound)?;

    let caller = Caller { user: user.clone(), proof: Proof::Gateway };
    let views = api.service.read(By { caller, read: ReadOnCallTeams { team: None } }).await?;
    let now = team_now(api);

    let mut text = String::new();
    for view in &views {
        let title = view.title.as_ref().map_or(view.handle.as_str(), Label::as_str);
        text += &events(&user, view.team.id.0, title, &shifts_around(&view.team, now, DAYS_AHEAD), now);
    }
    Ok(calendar(&text))
}

fn calendar(events: &str) -> String {
    let components = if events.is_empty() { NO_EVENTS } else { events };
    format!("{HEAD}{components}END:VCALENDAR\r\n")
}

/// The user's own shifts. An event keeps its UID while its start stays.
fn events(user: &UserName, team: Timestamp, title: &str, shifts: &[Shift], now: Timestamp) -> String {
    let lines = |shift: &Shift| {
        [
            "BEGIN:VEVENT".to_owned(),
            format!("UID:{team}-{}-{}", shift.from, escaped(user.as_str())),
            format!("DTSTAMP:{}", utc(now)),
            format!("DTSTART:{}", utc(shift.from)),
            format!("DTEND:{}", utc(shift.until)),
            format!("SUMMARY:On call: {}", escaped(title)),
            "TRANSP:TRANSPARENT".to_owned(), // A week on call must not show the person as busy.
            "END:VEVENT".to_owned(),
        ]
    };
    shifts.iter().filter(|shift| shift.user.as_ref() == Some(user)).flat_map(lines).map(|line| folded(&line)).collect()
}

fn utc(at: Timestamp) -> String {
    instant(at).split('.').next().unwrap_or_default().replace(['-', ':'], "") + "Z"
}

fn escaped(text: &str) -> String {
    text.replace('\\', r"\\").replace(';', r"\;").replace(',', r"\,").replace(char::is_control, " ")
}

/// The blank that continues a line counts towards its length.
fn folded(line: &str) -> String {
    let mut text = String::new();
    let mut bytes = 0;
    for sign in line.chars() {
        if bytes + sign.len_utf8() > LINE_BYTES_MAX {
            text += "\r\n ";
            bytes = 1;
        }
        text.push(sign);
        bytes += sign.len_utf8();
    }
    text + "\r\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_feed_has_only_own_shifts_and_a_title_adds_no_property() {
        let ada = UserName::new("ada").expect("a name");
        let from = Timestamp(1_700_000_000_000_000);
        let until = Timestamp(1_700_003_600_000_000);
        let shifts = [None, Some(ada.clone()), Some(UserName::anonymous())].map(|user| Shift {
            from,
            until,
            user,
            by_override: None,
            instead_of: None,
        });

        assert_eq!(
            events(&ada, Timestamp(7), "a,b;c\\\nURL:x", &shifts, Timestamp(0)),
            "BEGIN:VEVENT\r\nUID:0000000000.000007-1700000000.000000-ada\r\nDTSTAMP:19700101T000000Z\r\n\
             DTSTART:20231114T221320Z\r\nDTEND:20231114T231320Z\r\nSUMMARY:On call: a\\,b\\;c\\\\ URL:x\r\n\
             TRANSP:TRANSPARENT\r\nEND:VEVENT\r\n"
        );
    }

    #[test]
    fn a_feed_without_shifts_has_a_component() {
        assert!(calendar("").ends_with("END:VTIMEZONE\r\nEND:VCALENDAR\r\n"));
        assert!(!calendar("BEGIN:VEVENT\r\nEND:VEVENT\r\n").contains("VTIMEZONE"));
    }

    #[test]
    fn a_long_line_is_folded_between_characters() {
        let line = "決".repeat(50);
        let text = folded(&line);

        assert_eq!(Vec::from_iter(text.lines().map(str::len)), [75, 73, 4]);
        assert_eq!(text.replace("\r\n ", ""), line + "\r\n");
    }
}
