//! The surroundings of a handler: its caller, and reads and writes in the caller's name.
//!
//! The context keeps the receipt of these reads and writes, so that every answer about stored data has one.

use super::{Answered, Endpoint, Reply, Site};
use crate::error::ApiError;
use crate::headers;
use crate::service::Caller;
use crate::service::namesakes::TypedChannel;
use crate::state::ClientApi;
use actix_web::web;
use lockstep_chat::{
    By, ChannelName, CheckWriter, MessagePage, PageQuery, Proof, ReadAccess, ReadAudit, TokenId, TypedRead, TypedWrite,
    UserName,
};
use lockstep_protocol::operation::Receipt;
use std::cell::Cell;
use std::net::IpAddr;

pub struct Context<'a> {
    pub site: &'a web::Data<Site>,
    pub api: &'a ClientApi,
    pub caller: &'a Caller<'a>,
    /// Why `caller` is anonymous although the request names somebody. Only endpoints that need the name fail with it.
    pub caller_error: Option<ApiError>,
    /// The caller's idempotency key.
    pub key: Option<&'a str>,
    /// The client's address.
    pub address: Option<IpAddr>,
    receipt: Cell<Option<Receipt>>,
}

impl<'a> Context<'a> {
    pub fn new(
        site: &'a web::Data<Site>,
        caller: &'a Caller<'a>,
        key: Option<&'a str>,
        address: Option<IpAddr>,
    ) -> Self {
        Self { site, api: &site.api, caller, caller_error: None, key, address, receipt: Cell::default() }
    }

    /// The caller, unless the request names one wrongly.
    pub fn named(&self) -> Result<&'a Caller<'a>, ApiError> {
        self.caller_error.clone().map_or(Ok(self.caller), Err)
    }

    /// The caller's name, or `anonymous`.
    pub fn me(&self) -> Result<UserName, ApiError> {
        headers::user(self.named()?.user.as_deref())
    }

    /// The id of the token that the caller has sent.
    pub async fn token_id(&self) -> Result<Option<TokenId>, ApiError> {
        match self.caller.proof {
            Proof::Token(hash) | Proof::Signed(hash) => Ok(Some(self.api.service.resolve_token(hash).await?.id)),
            Proof::Claimed | Proof::Gateway | Proof::Operator => Ok(None),
        }
    }

    /// The receipt of the last write, or else of the last read.
    pub fn receipt(&self) -> Option<Receipt> {
        self.receipt.get()
    }

    /// For a read that did not go through this context.
    pub fn keep(&self, receipt: Receipt) {
        if receipt.copies > 0 || self.receipt().is_none_or(|kept| kept.copies == 0) {
            self.receipt.set(Some(receipt));
        }
    }

    /// Reads with the caller's rights.
    pub async fn read<R: TypedRead>(&self, read: R) -> Result<R::Answer, ApiError> {
        self.read_raw(self.caller.attach_if_authenticated(read)?).await
    }

    /// Like `read`, for the caller's own data. A cluster without accounts then believes a claimed name.
    pub async fn read_own<R: TypedRead>(&self, read: R) -> Result<R::Answer, ApiError> {
        let read: By<R> = self.caller.asks_as(&self.me()?, read);
        self.read_raw(read).await
    }

    /// Like `read`, for a read that the cluster may not know yet.
    pub async fn read_if_known<R: TypedRead>(&self, read: R) -> Result<Option<R::Answer>, ApiError> {
        Ok(self.api.service.read_if_known(self.caller.attach_if_authenticated(read)?).await?)
    }

    /// Fails unless the caller is an admin. Only admins may read the audit log.
    pub async fn require_admin(&self) -> Result<(), ApiError> {
        self.read(ReadAudit { limit: 1, before: None }).await.map(drop)
    }

    /// Fails unless the caller may write, into this conversation if there is one. Returns its key.
    pub async fn check_writer(&self, channel: Option<ChannelName>) -> Result<ChannelName, ApiError> {
        self.read_own(CheckWriter { channel: channel.unwrap_or_else(ChannelName::accounts) }).await
    }

    /// The channel for a post of the caller. Fails if the caller may mean a private channel instead.
    pub async fn unambiguous(&self, typed: TypedChannel) -> Result<ChannelName, ApiError> {
        match self.caller.if_authenticated()? {
            Some(caller) => self.api.service.unambiguous(caller, typed).await,
            None => Ok(typed.name),
        }
    }

    /// Sends the read as it is given, and attaches no caller.
    pub async fn read_raw<R: TypedRead>(&self, read: R) -> Result<R::Answer, ApiError> {
        let reading = self.api.service.fetch(read).await?;
        self.keep(reading.receipt());
        Ok(reading.answer()?)
    }

    /// Whether the caller is a guest. It also checks the caller's token.
    pub async fn is_guest(&self) -> Result<bool, ApiError> {
        Ok(self.read_own(ReadAccess).await?.is_guest())
    }

    /// Like `read`, but equal requests at the same time also share their JSON. See [`Reply::shared`].
    pub async fn read_shared<R: TypedRead, E: Endpoint>(
        &self,
        read: R,
        reply: impl FnOnce(&R::Answer) -> Answered<E>,
    ) -> Answered<E> {
        let reading = self.api.service.fetch(self.caller.attach_if_authenticated(read)?).await?;
        self.keep(reading.receipt());
        Reply::shared(reading, reply)
    }

    /// Like `read_shared`, and the gateway keeps the JSON for later requests of anybody who may read the page.
    pub async fn read_kept<E: Endpoint>(
        &self,
        query: PageQuery,
        reply: impl FnOnce(&MessagePage) -> Answered<E>,
    ) -> Answered<E> {
        let write = |page: &MessagePage| reply(page)?.into_json();
        let (json, receipt) = self.api.service.page_json(self.caller.if_authenticated()?, query, write).await?;
        self.keep(receipt);
        Ok(Reply::of_json(json))
    }

    /// Writes as the caller, with the request's idempotency key.
    pub async fn write<W: TypedWrite>(&self, write: W) -> Result<W::Answer, ApiError> {
        self.write_as((self.me()?, self.caller.proof), self.key, write).await
    }

    /// Like `write`, for a further write of the same request. It gets a unique idempotency key.
    pub async fn write_with_fresh_key<W: TypedWrite>(&self, write: W) -> Result<W::Answer, ApiError> {
        self.write_as((self.me()?, self.caller.proof), None, write).await
    }

    /// Like `write`, for a write with conditions. If one fails only in `apply`, the next try gets its refusal.
    pub async fn write_past_aborts<W: TypedWrite + Clone>(&self, write: W) -> Result<W::Answer, ApiError> {
        let owner = headers::scoped_key(self.me()?, self.key)?;
        let key = owner.key.clone();
        let written = self.api.service.write_past_aborts(owner, self.caller.proof, write).await;
        let (answer, receipt) = written.map_err(|failure| ApiError::of_write(failure, key))?;
        self.keep(receipt);
        Ok(answer)
    }

    /// Without a key, the write gets a unique one.
    pub async fn write_as<W: TypedWrite>(
        &self,
        (user, proof): (UserName, Proof),
        key: Option<&str>,
        write: W,
    ) -> Result<W::Answer, ApiError> {
        let owner = headers::scoped_key(user, key)?;
        let key = owner.key.clone();
        let written = self.api.service.write(owner, proof, write).await;
        let (answer, receipt) = written.map_err(|failure| ApiError::of_write(failure, key))?;
        self.keep(receipt);
        Ok(answer)
    }
}
