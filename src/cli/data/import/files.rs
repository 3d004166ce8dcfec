//! Writes and reads the bytes of imported files. Every write is safe to repeat.

use super::cluster::{Cluster, stopped};
use crate::cli::common::CommandError;
use lockstep_chat::{ChannelName, File, FileId, ImportFile, ImportedPart, Outcome, PART_BYTES_MAX, Packed, Refusal};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::service::operator;
use lockstep_protocol::operation::OperationError;

fn failed(failure: ServiceError) -> CommandError {
    stopped(ApiError::from(failure))
}

impl Cluster {
    /// The bytes that the cluster has of a file. An interrupted import leaves only some, or none.
    pub async fn content(&self, file: &File) -> Result<Vec<u8>, CommandError> {
        let mut content = Vec::new();
        let Some(stored) = self.service().map(|service| service.file_as_operator(file.id)) else { return Ok(content) };
        while let Ok(offset) = u32::try_from(content.len())
            && offset < file.info.bytes
        {
            match stored.read_at(offset).await {
                Ok(bytes) if !bytes.is_empty() => content.extend_from_slice(&bytes),
                Ok(_) | Err(ServiceError::Operation(OperationError::Refused(Refusal::FileNotFound(_)))) => break,
                Err(failure) => return Err(failed(failure)),
            }
        }
        Ok(content)
    }

    /// Attaches a file to an imported message, and stores its bytes. `place` is a part without content.
    pub async fn put_file(
        &self,
        channel: &ChannelName,
        place: ImportedPart,
        content: &[u8],
    ) -> Result<Result<(), Refusal>, CommandError> {
        let write =
            async |part: ImportedPart| self.try_write(ImportFile { channel: channel.clone(), part: part.into() }).await;
        if content.len() == place.info.bytes as usize && self.writes() {
            let id = match write(place.clone()).await? {
                Ok(Some(Outcome::Done(id))) => Some(FileId(id)),
                Ok(_) | Err(Refusal::NothingToChange(_)) => {
                    self.files(channel, place.posted_at).await?.0.get(place.position).map(|file| file.id)
                }
                Err(refusal) => return Ok(Err(refusal)),
            };
            let Some((id, service)) = id.zip(self.service()) else { return Ok(Ok(())) };
            let sent = async {
                let Some(mut upload) = service.file_as_operator(id).upload().await? else { return Ok(()) };
                upload.add(content).await?;
                upload.seal(&operator::caller()).await.map(drop)
            };
            return match sent.await {
                // The first import has stored other bytes of the same size, and they stay.
                Ok(()) | Err(ServiceError::Operation(OperationError::KeyReused)) => Ok(Ok(())),
                Err(ServiceError::Operation(OperationError::Refused(refusal @ Refusal::NoRoomForFiles))) => {
                    Ok(Err(refusal))
                }
                Err(failure) => Err(failed(failure)),
            };
        }

        // An incomplete file has no manifest, so its bytes stay parts in the store.
        for (number, content) in (0..).zip(content.chunks(PART_BYTES_MAX as usize)) {
            match write(ImportedPart {
                offset: number * PART_BYTES_MAX,
                content: Packed(content.to_vec()),
                ..place.clone()
            })
            .await?
            {
                Ok(_) | Err(Refusal::NothingToChange(_)) => {}
                Err(refusal) => return Ok(Err(refusal)),
            }
        }
        Ok(Ok(()))
    }
}
