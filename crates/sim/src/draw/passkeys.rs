//! Draws the arguments of operations on passkeys.

use super::dice::{Dice, Drawn};
use lockstep_chat::{
    Action, ChangePasskeys, ChangeSignIn, CredentialKey, OperationKind as Kind, Packed, PasskeyAssertion,
    PasskeyChange, PasskeyCredential, PasskeyId, Timestamp, UserName,
};

impl Dice<'_> {
    /// For a person with a password, or for one of the provider.
    fn add_passkey(&self) -> Drawn<ChangePasskeys> {
        let user = if self.below(3) > 0 {
            self.earlier(Kind::UsePasswordLink)?.user.clone()
        } else {
            let handle = earlier!(self, SignOn).0.visitor.handle.clone();
            self.after(ChangeSignIn::SsoPasskeys(true).into())?;
            handle
        };
        self.act_as(&user);

        let credential = PasskeyCredential {
            id: Packed(vec![1; self.below(4)]),
            key: CredentialKey::Ed25519(self.bytes(32)),
            counter: self.u32(0),
            is_synced: self.bool(),
        };
        let change = PasskeyChange::Add { name: self.label(), credential, challenged_at: self.clock() };
        Ok(ChangePasskeys { user, change: change.into() })
    }

    /// The user and the id of a recent passkey.
    fn passkey(&self) -> Drawn<(UserName, Timestamp)> {
        let added = self.recent(
            &|action| matches!(action, Action::ChangePasskeys(one) if matches!(*one.change, PasskeyChange::Add { .. })),
        );
        match added {
            Some(effect) => Ok((effect.user.clone(), self.or_odd_time(effect.at))),
            None => Err(Box::new(self.add_passkey()?.into())),
        }
    }

    pub(super) fn change_passkeys(&self) -> Drawn<ChangePasskeys> {
        if self.bool() {
            return self.add_passkey();
        }

        let (user, id) = self.passkey()?;
        let change = self.pick(&[
            PasskeyChange::Rename(PasskeyId(id), self.label()),
            PasskeyChange::Remove(PasskeyId(id)),
            PasskeyChange::Reset,
        ]);
        Ok(ChangePasskeys { user, change: change.into() })
    }

    pub(super) fn assertion(&self) -> Drawn<PasskeyAssertion> {
        Ok(PasskeyAssertion {
            passkey: PasskeyId(self.passkey()?.1),
            challenged_at: self.clock(),
            token: self.hash(),
            counter: self.u32(self.pick(&[0, 0, 1, 2])),
            is_synced: self.bool(),
            is_provider_down: self.mostly(),
        })
    }
}
