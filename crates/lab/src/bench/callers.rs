//! The users of a run. Either each client has its own name, or the clients share the users of some tokens.

use super::plan::Plan;
use super::read_back::Reader;
use super::text::PostName;
use crate::LabError;
use crate::http::request::Encoder;
use serde::Deserialize;

/// A user that several clients share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub user: String,
    pub token: Option<String>,
}

impl Caller {
    fn encoder(&self) -> Encoder {
        // A token names its user.
        let user = if self.token.is_some() { None } else { Some(self.user.as_str()) };
        Encoder::of(user, self.token.as_deref())
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Callers {
    /// Each client has its own name, with this prefix.
    Each(String),
    /// Clients take these users in turn. Never empty.
    Shared(Vec<Caller>),
}

#[derive(Deserialize)]
struct MeJson {
    user: String,
}

impl Callers {
    /// Asks the cluster for the user of each token. Fails if the cluster refuses a token.
    pub async fn new(plan: &Plan) -> Result<Self, LabError> {
        let mut shared = Vec::new();
        for token in &plan.tokens {
            let body = Reader::new(Encoder::of(None, Some(token)), &plan.gateways[0]).get("/v1/me").await?;
            let me: MeJson = serde_json::from_slice(&body)
                .map_err(|error| LabError::new(format!("the cluster does not say whose token it is: {error}")))?;
            shared.push(Caller { user: me.user, token: Some(token.clone()) });
        }
        let user = plan.user.clone();
        Ok(match (shared.is_empty(), plan.sockets > 0) {
            (true, false) => Self::Each(user),
            (true, true) => Self::Shared(vec![Caller { user, token: None }]),
            (false, false) => Self::Shared(shared),
            // All clients of a web socket are the user that opened it.
            (false, true) => Self::Shared(shared.into_iter().take(1).collect()),
        })
    }

    pub fn user_of(&self, writer: u32) -> String {
        match self {
            Self::Each(name) => format!("{name}-{writer}"),
            Self::Shared(all) => all[writer as usize % all.len()].user.clone(),
        }
    }

    /// The client behind `user`, who wrote or starred `post`. Clients that share a user star only their own posts.
    pub fn writer_of(&self, user: &str, post: PostName) -> Option<u32> {
        let number = match self {
            Self::Each(name) => user.strip_prefix(name.as_str())?.strip_prefix('-')?.parse().ok()?,
            Self::Shared(_) => post.writer,
        };
        Some(number).filter(|writer| self.user_of(*writer) == user)
    }

    pub fn are_shared(&self) -> bool {
        matches!(self, Self::Shared(_))
    }

    pub fn encoder_of(&self, writer: u32) -> Encoder {
        match self {
            Self::Each(_) => Encoder::new(&self.user_of(writer)),
            Self::Shared(all) => all[writer as usize % all.len()].encoder(),
        }
    }

    pub fn encoder(&self) -> Encoder {
        self.first().encoder()
    }

    /// The user for requests that belong to no client.
    pub fn first(&self) -> Caller {
        match self {
            Self::Each(name) => Caller { user: name.clone(), token: None },
            Self::Shared(all) => all[0].clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_stands_for_the_client_with_its_name_or_for_the_writer_of_the_post() {
        let post = PostName { writer: 7, number: 0 };
        let named = Callers::Each("u".to_owned());
        let writers = ["u-3", "u-03", "u-", "v-3", "u"].map(|user| named.writer_of(user, post));
        assert_eq!(writers, [Some(3), None, None, None, None]);
        let shared = ["ada", "bob"].map(|user| Caller { user: user.to_owned(), token: None });
        let shared = Callers::Shared(shared.to_vec());
        assert_eq!(["ada", "bob-7", "bob"].map(|user| shared.writer_of(user, post)), [None, None, Some(7)]);
    }
}
