//! Encrypts the objects of files, with a key in the cluster metadata.
//!
//! An object has the byte `FORMAT`, a random salt, the chunk under ChaCha20-Poly1305, and the tag. The salt gives each
//! object its own key. The tag covers the name of the chunk, but no address, so a copy of the bucket is readable.
//!
//! The salt has 32 bytes. Keyed BLAKE3 derives the object's key from the team's key and the first 33 bytes of the
//! object. An object whose hash equals that of its chunk is not encrypted.
//!
//! The key never changes. Data directories and backups contain it, so the operator need not keep it, and anybody who
//! has one of them can read a leftover object. The provider sees the size and time of each file. Object names contain a
//! digest, so the provider can recognize a file that it already knows.

use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::metadata::ClusterMetadata;
use lockstep_chat::{FILE_CHUNK_BYTES, FileChunk, MetadataName};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::{Deserialize, Serialize};

const FORMAT: u8 = 1;
const HEAD_BYTES: usize = 1 + 32;
const TAG_BYTES: usize = 16;
pub(super) const OBJECT_BYTES_MAX: usize = HEAD_BYTES + FILE_CHUNK_BYTES as usize + TAG_BYTES;
const FAILED: ServiceError = ServiceError::Internal("a file cannot be encrypted for the bucket");

/// It lacks `Debug`, so that no log shows it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileKey {
    secret: Option<[u8; 32]>,
}

impl ClusterMetadata for FileKey {
    const NAME: MetadataName = MetadataName::FileKey;
}

impl ClientService {
    /// Never replaces a record, and returns only a key that the cluster has stored.
    pub(crate) async fn read_or_draw_file_key(&self) -> Result<FileKey, ServiceError> {
        let stored: FileKey = self.read_metadata().await?;
        if stored.exists() {
            return Ok(stored);
        }

        // Another process may be faster.
        let written = self.replace_metadata(None, &FileKey { secret: Some(random()?) }).await;
        let stored: FileKey = self.read_metadata().await?;
        if stored.exists() { Ok(stored) } else { Err(written.err().unwrap_or(FAILED)) }
    }
}

fn random() -> Result<[u8; 32], ServiceError> {
    crate::auth::secrets::random().map_err(|_| FAILED)
}

/// Each key encrypts only one object.
fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}

fn associated(chunk: FileChunk) -> Aad<String> {
    Aad::from(format!("{}_{}", chunk.copy, chunk.number))
}

impl FileKey {
    pub(super) fn exists(&self) -> bool {
        self.secret.is_some()
    }

    fn of_object(&self, head: &[u8]) -> Option<LessSafeKey> {
        let derived = blake3::keyed_hash(self.secret.as_ref()?, head);
        UnboundKey::new(&CHACHA20_POLY1305, derived.as_bytes()).ok().map(LessSafeKey::new)
    }

    pub(super) fn encrypt(&self, chunk: FileChunk, bytes: &[u8]) -> Result<Vec<u8>, ServiceError> {
        let mut object = Vec::with_capacity(HEAD_BYTES + bytes.len() + TAG_BYTES);
        object.push(FORMAT);
        object.extend(random()?);
        let key = self.of_object(&object).ok_or(FAILED)?;

        object.extend_from_slice(bytes);
        let tag = key.seal_in_place_separate_tag(nonce(), associated(chunk), &mut object[HEAD_BYTES..]);
        object.extend_from_slice(tag.map_err(|_| FAILED)?.as_ref());
        Ok(object)
    }

    /// Also checks the hash.
    pub(super) fn decrypt(&self, chunk: FileChunk, mut object: Vec<u8>) -> Option<Vec<u8>> {
        let key = self.of_object(object.get(..HEAD_BYTES)?)?;
        let length = key.open_within(nonce(), associated(chunk), &mut object, HEAD_BYTES..).ok()?.len();

        object.truncate(length);
        chunk.matches(&object).then_some(object)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::FileId;
    use lockstep_chat::Manifest;
    use lockstep_protocol::ids::Timestamp;

    const KEY: FileKey = FileKey { secret: Some([7; 32]) };
    const TEXT: &[u8] = b"the salaries of next year";

    fn chunk(id: u64) -> FileChunk {
        Manifest::of(FileId(Timestamp(id)), TEXT).chunks().next().expect("a piece")
    }

    #[test]
    fn an_object_opens_only_with_its_key_and_under_its_name() {
        let object = KEY.encrypt(chunk(1), TEXT).expect("encrypted");
        assert_ne!(KEY.encrypt(chunk(1), TEXT).expect("encrypted"), object, "the salt is new");

        assert_eq!(KEY.decrypt(chunk(1), object.clone()).as_deref(), Some(TEXT));
        assert_eq!(KEY.decrypt(chunk(2), object.clone()), None);
        assert_eq!(FileKey { secret: Some([8; 32]) }.decrypt(chunk(1), object), None);
        assert_eq!(FileKey::default().encrypt(chunk(1), TEXT), Err(FAILED));
    }

    #[test]
    fn a_changed_or_cut_object_gives_no_bytes() {
        let object = KEY.encrypt(chunk(1), TEXT).expect("encrypted");
        for at in 0..object.len() {
            let mut changed = object.clone();
            changed[at] ^= 1;
            assert_eq!(KEY.decrypt(chunk(1), changed), None);
            assert_eq!(KEY.decrypt(chunk(1), object.split_at(at).0.to_vec()), None);
        }

        assert_eq!(KEY.decrypt(chunk(1), KEY.encrypt(chunk(1), b"other bytes").expect("encrypted")), None);
    }
}
