//! Finds accounts and channels, so that a client never needs the list of all of them.

use super::users::UserJson;
use actix_web::http::Method;
use lockstep_chat::{
    ChannelFacts, ChannelName, FindChannels, FindUsers, FoundChannel, FoundUser, Invalid, LOOKUP_NAMES_MAX, Label,
    Matches, PersonFacts, ReadChannelFacts, ReadPersonFacts, TypedRead, UserFilter, UserName, Window, slack,
};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_gateway::json::channels::ChannelJson;
use lockstep_parse::names;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa::openapi::schema::{ObjectBuilder, Type};

/// The words of a search. An empty text finds everything.
struct Words(Option<Label>);

impl Value for Words {
    const DEFAULT: Option<Self> = Some(Self(None));

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let words = names::line(name, Some(text), Label::new);
        words.map(Self).map_err(|_| Invalid::new(name, "has at most 80 characters, on one line; shorten it").into())
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).max_length(Some(80))
    }
}

/// Names or Slack ids, separated by commas.
pub(super) struct Names(String);

impl Names {
    /// A name that nothing can have is left out, as an unknown one is.
    fn parsed<T>(&self, parse: impl Fn(&str) -> Option<T>) -> Vec<T> {
        self.0.split(',').filter_map(|name| parse(name.trim())).collect()
    }

    pub(super) fn users(&self) -> Vec<UserName> {
        self.parsed(|name| slack::user_of(name).or_else(|| UserName::new(name).ok()))
    }
}

impl Value for Names {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        if text.split(',').count() > LOOKUP_NAMES_MAX {
            return Err(
                Invalid::new(name, format!("has {LOOKUP_NAMES_MAX} names at most; send several requests")).into()
            );
        }
        Ok(Self(text.to_owned()))
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String)
    }
}

/// Implements `Value` for a choice between words.
macro_rules! choice {
    ($type:ty: $($word:literal => $value:expr),+) => {
        impl Value for $type {
            fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
                match text {
                    $($word => Ok($value),)+
                    _ => Err(Invalid::new(name, format!("is one of: {}", [$($word),+].join(", "))).into()),
                }
            }

            fn schema() -> ObjectBuilder {
                ObjectBuilder::new().schema_type(Type::String).enum_values(Some([$($word),+]))
            }
        }
    };
}

/// Whether the wanted channels are archived.
struct Archived(Option<bool>);

choice!(Archived: "active" => Self(Some(false)), "archived" => Self(Some(true)), "all" => Self(None));

struct Shown(UserFilter);

choice!(Shown: "active" => Self(UserFilter::Active), "admins" => Self(UserFilter::Admins), "bots" => Self(UserFilter::Bots),
    "without_password" => Self(UserFilter::WithoutPassword), "disabled" => Self(UserFilter::Disabled),
    "guests" => Self(UserFilter::Guests), "members" => Self(UserFilter::NoGuests), "all" => Self(UserFilter::All));

fn window(limit: Limit, cursor: &Cursor) -> Result<Window, Invalid> {
    Ok(Window { skip: cursor.decode(|text| text.parse().ok())?.unwrap_or(0), limit: limit.0 })
}

#[derive(Serialize, ToSchema)]
#[schema(as = DirectoryPlace)]
struct PlaceJson {
    /// The number of matches on all pages.
    total: u32,
    /// The `cursor` of the next page, if there is one.
    next: Option<String>,
    has_more: bool,
}

impl PlaceJson {
    fn of<T>(window: Window, matches: &Matches<T>) -> Self {
        let next = Some(window.skip.saturating_add(window.limit)).filter(|next| *next < matches.total);
        Self { total: matches.total, next: next.map(|next| next.to_string()), has_more: next.is_some() }
    }
}

parameters! {
    /// Finds accounts, the best match first. Without `q`, they are sorted by their shown names.
    ///
    /// All words of `q` must occur, ignoring case and accents. An exact name comes first, then names that begin with
    /// the words, words that begin with them, and matches inside a word. Ties are sorted by name. Unknown `names` are
    /// left out. An entry can shift to another page while the directory changes.
    pub(super) struct Users {
        /// Words of the username or the display name.
        q: Words,
        /// Only these accounts: up to 100 usernames or Slack ids, separated by commas.
        names: Option<Names>,
        /// The default is `active`, or `all` with `names`.
        show: Option<Shown>,
        /// The members of this channel come first.
        channel: Option<ChannelName>,
        /// For admins: `true` adds `details` to the first 100 accounts.
        details: Option<bool>,
        /// The maximum number of accounts on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = FoundUser)]
struct FoundUserJson<'a> {
    #[serde(flatten)]
    user: UserJson<'a>,
    slack_id: String,
    /// With `channel`: whether the user is a member.
    #[serde(skip_serializing_if = "Option::is_none")]
    member: Option<bool>,
    /// For admins: when the invitation of a user without a password expires. It may be in the past.
    #[serde(skip_serializing_if = "Option::is_none")]
    invitation_expires_at: Option<Instant>,
    #[serde(skip_serializing_if = "Option::is_none")]
    details: Option<UserDetailsJson<'a>>,
}

#[derive(Serialize, ToSchema)]
#[schema(as = UserDetails)]
struct UserDetailsJson<'a> {
    /// `admin`, `scim` or `ldap`. Only that source changes the name and the email address.
    source: &'static str,
    /// An admin has revoked the access, whatever the directory says.
    blocked: bool,
    /// The provider's allowed domains and groups do not apply to this person.
    exempt: bool,
    groups: Vec<&'a str>,
    /// For a guest or an invited app: its channels that the caller can see.
    channels: Vec<&'a str>,
    /// The number of its other channels.
    hidden_channels: u32,
}

impl<'a> From<&'a PersonFacts> for UserDetailsJson<'a> {
    fn from(facts: &'a PersonFacts) -> Self {
        Self {
            source: facts.source.name(),
            blocked: facts.is_blocked,
            exempt: facts.is_exempt,
            groups: facts.groups.iter().map(UserName::as_str).collect(),
            channels: facts.channels.iter().map(ChannelName::as_str).collect(),
            hidden_channels: facts.hidden_channels,
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct FoundUsers<'a> {
    users: Vec<FoundUserJson<'a>>,
    #[serde(flatten)]
    place: PlaceJson,
}

impl<'a> FoundUserJson<'a> {
    fn of(found: &'a FoundUser, has_channel: bool, facts: Option<&'a PersonFacts>) -> Self {
        Self {
            user: (&found.profile).into(),
            slack_id: slack::user_id(found.profile.account.user.as_str()),
            member: has_channel.then_some(found.is_member),
            invitation_expires_at: found.link_expires_at.map(Instant),
            details: facts.map(Into::into),
        }
    }
}

async fn details<R: TypedRead<Answer: Default>>(
    context: &Context<'_>,
    is_wanted: Option<bool>,
    read: R,
) -> Result<R::Answer, ApiError> {
    if is_wanted == Some(true) { context.read(read).await } else { Ok(Default::default()) }
}

impl Endpoint for Users {
    const SPEC: Spec = Spec::new("find_users", Method::GET, "/v1/directory/users", Rights::Read)
        .errors(&[Code::ChannelNotFound, Code::AdminNeeded]);
    type Body = ();
    type Answer<'a> = FoundUsers<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let window = window(self.limit, &self.cursor)?;
        let has_channel = self.channel.is_some();
        let names = self.names.as_ref().map(Names::users);
        let usual = if names.is_some() { UserFilter::All } else { UserFilter::Active };
        let filter = self.show.map_or(usual, |shown| shown.0);
        let matches = context.read(FindUsers { words: self.q.0, names, filter, channel: self.channel, window }).await?;
        let users = matches.found.iter().map(|found| found.profile.account.user.clone()).collect();
        let facts = details(context, self.details, ReadPersonFacts { users }).await?;
        let users =
            matches.found.iter().enumerate().map(|(at, one)| FoundUserJson::of(one, has_channel, facts.get(at)));
        Reply::of(&FoundUsers { users: users.collect(), place: PlaceJson::of(window, &matches) })
    }
}

parameters! {
    /// Finds public channels, the best match first. Without `q`, they are sorted by their shown names.
    ///
    /// Words match as in `GET /v1/directory/users`, and matches in the topic or purpose come last. A search reads about
    /// 16 MB of titles, topics and purposes (1 MB if they are not ASCII), and compares only the names of further
    /// channels. `member_count` includes disabled accounts.
    pub(super) struct Channels {
        /// Words of the name, the title, the topic or the purpose.
        q: Words,
        /// Only these: up to 100 names or Slack ids, separated by commas. Also finds the caller's private
        /// conversations.
        names: Option<Names>,
        /// The default is `active`, or `all` with `names`.
        show: Option<Archived>,
        /// `true` adds `details` to the first 100 channels.
        details: Option<bool>,
        /// The maximum number of channels on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = FoundChannel)]
struct FoundChannelJson<'a> {
    #[serde(flatten)]
    channel: ChannelJson<'a>,
    slack_id: String,
    member_count: usize,
    /// Whether the caller is a member.
    joined: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    details: Option<ChannelDetailsJson<'a>>,
}

#[derive(Serialize, ToSchema)]
#[schema(as = ChannelDetails)]
struct ChannelDetailsJson<'a> {
    /// The members who are guests.
    guests: Vec<&'a str>,
    last_post_at: Option<Instant>,
}

impl<'a> FoundChannelJson<'a> {
    fn of(found: &'a FoundChannel, facts: &'a [ChannelFacts]) -> Self {
        let name = &found.described.channel.name;
        let details = facts.iter().find(|facts| facts.channel == *name).map(|facts| ChannelDetailsJson {
            guests: facts.guests.iter().map(UserName::as_str).collect(),
            last_post_at: facts.last_post_at.map(Instant),
        });
        Self {
            channel: (&found.described).into(),
            slack_id: slack::channel_id(name),
            member_count: found.member_count,
            joined: found.is_joined,
            details,
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct FoundChannels<'a> {
    channels: Vec<FoundChannelJson<'a>>,
    #[serde(flatten)]
    place: PlaceJson,
}

impl Endpoint for Channels {
    const SPEC: Spec = Spec::new("find_channels", Method::GET, "/v1/directory/channels", Rights::Read);
    type Body = ();
    type Answer<'a> = FoundChannels<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let window = window(self.limit, &self.cursor)?;
        let user = context.me()?;
        let names =
            self.names.map(|all| all.parsed(|name| slack::channel_of(name).or_else(|| names::channel(name).ok())));
        let is_archived = self.show.map_or(names.is_none().then_some(false), |show| show.0);
        let matches = context.read(FindChannels { words: self.q.0, names, is_archived, user, window }).await?;
        let channels = matches.found.iter().map(|found| found.described.channel.name.clone()).collect();
        let facts = details(context, self.details, ReadChannelFacts { channels }).await?;
        let channels = matches.found.iter().map(|found| FoundChannelJson::of(found, &facts));
        Reply::of(&FoundChannels { channels: channels.collect(), place: PlaceJson::of(window, &matches) })
    }
}
