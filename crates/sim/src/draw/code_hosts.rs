//! Draws the deliveries of code hosts, and the secrets of their webhooks.

use super::dice::{Dice, Drawn, valid};
use lockstep_chat::{
    Action, CardRevision, ChannelName, Concealed, CreateToken, HostCard, HostDelivery, Post, PostFromHost, PostPart,
    RichPost, SetWebhookSecret, Timestamp, TokenId, TokenKind, UserName, WebhookSecret,
};

impl Dice<'_> {
    fn incoming_webhook(&self) -> Drawn<(UserName, Timestamp, ChannelName)> {
        let created = self.recent(
            &|action| matches!(action, Action::CreateToken(one) if matches!(*one.kind, TokenKind::Webhook { .. })),
        );
        if let Some(effect) = created
            && let Action::CreateToken(token) = &effect.action
            && let TokenKind::Webhook { channel } = &*token.kind
        {
            return Ok((token.user.clone(), self.or_odd_time(effect.at), self.or_odd_channel(channel)));
        }

        let kind = TokenKind::Webhook { channel: self.busy_channel() }.into();
        Err(Box::new(Action::CreateToken(CreateToken { user: self.owner(), token: self.hash().into(), kind })))
    }

    pub(super) fn post_from_host(&self) -> Drawn<PostFromHost> {
        let (user, webhook, channel) = self.incoming_webhook()?;
        let mut with = vec![self.or_odd(PostPart::Extras(self.extras()), &[PostPart::Everyone])];
        if !self.mostly() {
            with.push(PostPart::Reply { to: self.message()?, is_shown: false });
        }
        self.act_as(&user);

        let revision = CardRevision { is_merged: !self.mostly(), updated_at: self.time(), rank: self.pick(&[0, 1]) };
        let card = HostCard { subject: self.u64(1), revision, is_partial: !self.mostly() };
        let digest = self.u64(self.below(6) as u64);
        let delivery = HostDelivery { webhook: TokenId(webhook), digest, card: self.mostly().then_some(card) }.into();
        let post = Post { channel, text: self.text(), create_channel: self.bool() }.into();
        Ok(PostFromHost { message: RichPost { post, with }.into(), delivery })
    }

    pub(super) fn set_webhook_secret(&self) -> Drawn<SetWebhookSecret> {
        let (user, id, _) = self.incoming_webhook()?;
        let secret = self.mostly().then(|| Concealed(valid(WebhookSecret::new("sesame"))));
        Ok(SetWebhookSecret { user: user.into(), id: TokenId(id), secret })
    }
}
