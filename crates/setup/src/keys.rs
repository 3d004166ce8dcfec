//! The cluster's secret and certificate authority in the folder of a server, and how each step of a rotation changes them.
//!
//! The files are valid after each single write, so a crash needs no repair, and commands can read them at any time.

use crate::authority::{Authority, Signer};
use crate::folder::{AUTHORITY, AUTHORITY_KEY, Folder, read};
use crate::{SetupError, generate_secret};
use lockstep_gateway::maintenance::rotation::Step;
use lockstep_settings::Secret;
use serde::{Deserialize, Serialize};

pub(crate) const SECRET: &str = "secret";
pub(crate) const CERTIFICATE: &str = "certificate.pem";
pub(crate) const KEY: &str = "key.pem";
const PEM_END: &str = "-----END CERTIFICATE-----";

/// The credentials that all machines share. The lists have one item each, except during a rotation.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Keys {
    /// The accepted secrets, beginning with the current one.
    pub secrets: Vec<String>,
    /// The certificates of the trusted authorities.
    authorities: Vec<String>,
    /// Every machine has the authority's key, so that any of them can replace a lost one.
    pub signer: Signer,
}

impl Keys {
    pub fn generate() -> Result<Self, SetupError> {
        let Authority { certificate, key, .. } = Authority::new(&[])?;
        let authorities = split(&certificate);
        Ok(Self { secrets: vec![generate_secret()?], signer: Signer::among(&authorities, key)?, authorities })
    }

    pub fn secrets_text(&self) -> String {
        self.secrets.join("\n") + "\n"
    }

    pub fn authorities_text(&self) -> String {
        self.authorities.concat()
    }

    /// Includes the earlier steps, so the result is valid whichever steps the folder has seen.
    fn advance(&mut self, step: Step, new: &Self) {
        self.authorities.retain(|old| step < Step::Distrust && !new.authorities.contains(old));
        self.authorities.extend_from_slice(&new.authorities);

        if step >= Step::Present {
            self.signer = new.signer.clone();
        }

        self.secrets.retain(|old| step < Step::Retire && !new.secrets.contains(old));
        let place = if step >= Step::Send { 0 } else { self.secrets.len() };
        self.secrets.splice(place..place, new.secrets.iter().cloned());
    }
}

fn split(pem: &str) -> Vec<String> {
    pem.split_inclusive(PEM_END).filter(|part| part.ends_with(PEM_END)).map(|one| format!("{}\n", one.trim())).collect()
}

impl Folder {
    pub(crate) fn keys(&self) -> Result<Keys, SetupError> {
        // A concurrent rotation adds an authority before it writes its key, so the key is read first.
        let key = read(&self.0.join(AUTHORITY_KEY))?;
        let authorities = split(&read(&self.0.join(AUTHORITY))?);
        let secrets = Secret::read(&self.0.join(SECRET))?.into_lines();
        Ok(Keys { secrets, signer: Signer::among(&authorities, key)?, authorities })
    }

    /// Repeating a step does no harm. The machine keeps its private key, which no other machine has ever had.
    pub(crate) fn take_step(&self, step: Step, new: &Keys, host: &str) -> Result<(), SetupError> {
        let mut keys = self.keys()?;
        let old_signer = keys.signer.clone();
        keys.advance(step, new);

        self.write(AUTHORITY, &keys.authorities_text())?;
        if keys.signer != old_signer {
            self.write(CERTIFICATE, &keys.signer.certify(host, &read(&self.0.join(KEY))?)?)?;
            self.write(AUTHORITY_KEY, &keys.signer.key)?;
        }
        self.write(SECRET, &keys.secrets_text())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn can_call(caller: &Keys, peer: &Keys) -> bool {
        caller.authorities.contains(&peer.signer.certificate)
            && peer.authorities.contains(&caller.signer.certificate)
            && peer.secrets.contains(&caller.secrets[0])
    }

    /// Each step is taken twice, as after a crash.
    fn states(first: &Keys, new: &Keys) -> Vec<Keys> {
        let mut all = vec![first.clone()];
        for step in Step::ALL {
            let mut keys = all[all.len() - 1].clone();
            keys.advance(step, new);
            keys.advance(step, new);
            all.push(keys);
        }
        all
    }

    #[test]
    fn machines_one_step_apart_can_talk_also_if_the_rotation_begins_again() {
        let [old, new, newer] = [(); 3].map(|()| Keys::generate().expect("keys"));
        for interrupted in states(&old, &new).windows(2) {
            let [behind, ahead] = [0, 1].map(|machine| states(&interrupted[machine], &newer));
            for (step, other_step) in (0..6).flat_map(|step| (0..6).map(move |other| (step, other))) {
                let (one, other) = (&behind[step], &ahead[other_step]);
                assert!(step.abs_diff(other_step) > 1 || can_call(one, other) && can_call(other, one));
            }
            assert_eq!((&behind[5].secrets, &behind[5].authorities), (&newer.secrets, &newer.authorities));
        }
    }

    #[test]
    fn the_new_secret_is_sent_only_a_step_after_the_old_authority_is_distrusted() {
        let [old, new] = [(); 2].map(|()| Keys::generate().expect("keys"));
        for pair in states(&old, &new).windows(2) {
            assert!(pair[1].secrets[0] == old.secrets[0] || pair[0].authorities == new.authorities);
        }
    }
}
