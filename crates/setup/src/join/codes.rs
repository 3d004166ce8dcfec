//! The cluster's record of join codes. It has only their hashes. Times are seconds since 1970.

use super::code::Secret;
use lockstep_chat::MetadataName;
use lockstep_gateway::service::metadata::ClusterMetadata;
use lockstep_protocol::ids::ClusterId;
use serde::{Deserialize, Serialize};

const LIFETIME_S: u64 = 3_600;
/// Used and old codes stay, so that a refusal can name its reason.
const CODES_MAX: usize = 100;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    hash: String,
    made_at: u64,
    used_by: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Refused {
    #[error("the cluster does not know this code")]
    Unknown,
    #[error("the code was used already, by {0}")]
    Used(String),
    #[error("the code is older than an hour")]
    Old,
    #[error("the code was made before a restore")]
    Restored,
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct JoinCodes {
    /// A restore founds another cluster. The codes end with it, because they may have been used after the backup.
    cluster: String,
    /// The newest first.
    codes: Vec<Entry>,
    pub last_number: u32,
}

impl ClusterMetadata for JoinCodes {
    const NAME: MetadataName = MetadataName::JoinCodes;
}

impl JoinCodes {
    pub fn add(&mut self, secret: &Secret, now: u64, cluster: ClusterId) {
        if !self.is_of(cluster) {
            (self.cluster, self.codes) = (cluster.to_string(), Vec::new());
        }
        self.codes.insert(0, Entry { hash: blake3::hash(secret).to_string(), made_at: now, used_by: None });
        self.codes.truncate(CODES_MAX);
    }

    pub fn end_all(&mut self, now: u64) -> usize {
        let ended = self.codes.extract_if(.., |entry| entry.used_by.is_none());
        ended.filter(|entry| now.abs_diff(entry.made_at) <= LIFETIME_S).count()
    }

    pub fn is_of(&self, cluster: ClusterId) -> bool {
        self.cluster == cluster.to_string()
    }

    /// Uses a code up, and returns a number for the machine. The number is new, and above `id_max`.
    pub fn redeem(&mut self, secret: &Secret, by: &str, now: u64, id_max: u32) -> Result<u32, Refused> {
        let hash = blake3::hash(secret).to_string();
        let entry = self.codes.iter_mut().find(|entry| entry.hash == hash).ok_or(Refused::Unknown)?;
        if let Some(machine) = &entry.used_by {
            return Err(Refused::Used(machine.clone()));
        }
        if now.abs_diff(entry.made_at) > LIFETIME_S {
            return Err(Refused::Old);
        }
        entry.used_by = Some(by.to_owned());
        self.last_number = self.last_number.max(id_max).saturating_add(1);
        Ok(self.last_number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_works_once_and_for_an_hour_and_no_number_is_given_twice() {
        let mut codes = JoinCodes::default();
        (1..=3).for_each(|secret| codes.add(&[secret; 16], 0, ClusterId(1)));
        assert_eq!(codes.redeem(&[1; 16], "a", LIFETIME_S, 5), Ok(6));
        assert_eq!(codes.redeem(&[2; 16], "b", 0, 5), Ok(7), "the first machine is not in the view yet");
        let before = codes.clone();
        assert_eq!(codes.redeem(&[1; 16], "c", 0, 5), Err(Refused::Used("a".into())));
        assert_eq!(codes.redeem(&[3; 16], "c", LIFETIME_S + 1, 5), Err(Refused::Old));
        assert_eq!(codes.redeem(&[4; 16], "c", 0, 5), Err(Refused::Unknown));
        assert!(codes == before);
        codes.add(&[4; 16], 0, ClusterId(2));
        assert_eq!(codes.redeem(&[3; 16], "c", 0, 5), Err(Refused::Unknown), "it is from before a restore");
        assert_eq!(codes.end_all(0), 1);
        assert_eq!(codes.redeem(&[4; 16], "c", 0, 5), Err(Refused::Unknown));
    }
}
