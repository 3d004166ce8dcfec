//! Moves the files that earlier cluster versions have stored as parts out of the store. Only the primary does so.
//!
//! Each target completes the file from its own store, by the primary's hashes. So the bytes cross no link, and a replica
//! whose parts differ fetches the right ones.

use super::keeper::{Keeper, from_store};
use actix_rt::time::{sleep, timeout};
use futures_util::future::join_all;
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_actors::gateway::ClientRequest;
use lockstep_actors::wall_clock::now;
use lockstep_chat::files::stored;
use lockstep_chat::{
    Act, Action, ChunkHash, FILE_CHUNK_BYTES, FileId, Manifest, Proof, RecordAct, Refusal, SealFile, UserName,
};
use lockstep_protocol::ids::ViewNumber;
use lockstep_protocol::operation::{Answer, Operation, OperationError, ScopedKey};
use std::time::Duration;

const POLL: Duration = Duration::from_secs(1);
const RETRY: Duration = Duration::from_secs(10);
/// The largest file needs less on any working disk.
const FILE_TIMEOUT: Duration = Duration::from_secs(1_800);
/// An upload that began before the upgrade may still end in the store, so the primary looks again after this time.
const LOOK_AGAIN: Duration = Duration::from_secs(3_600);

pub(super) async fn run(keeper: &Keeper) {
    let mut has_moved = false;
    let mut was_stuck = false;
    loop {
        if keeper.node.leading(ViewNumber(u64::MAX)).serving.is_none() {
            sleep(POLL).await;
            continue;
        }
        let mut result = move_all(keeper, &mut has_moved).await;
        if result.is_ok() && has_moved {
            log::info!("all files have moved out of the store");
            result = write(keeper, RecordAct { act: Act::Erase.into() }.into()).await;
            has_moved = result.is_err();
        }
        if let (Err(obstacle), false) = (&result, was_stuck) {
            log::warn!("files stay in the store for now: {obstacle}; retrying every {} s", RETRY.as_secs());
        }
        was_stuck = result.is_err();
        sleep(if was_stuck { RETRY } else { LOOK_AGAIN }).await;
    }
}

async fn move_all(keeper: &Keeper, has_moved: &mut bool) -> Result<(), String> {
    let files = keeper.on_disk(|_, node| from_store(node, |store| stored::in_parts(store))).await;
    for (id, bytes) in files.map_err(|error| error.to_string())? {
        timeout(FILE_TIMEOUT, move_one(keeper, id, bytes)).await.map_err(|_| "a data node does not answer")??;
        *has_moved = true;
    }
    Ok(())
}

async fn move_one(keeper: &Keeper, id: FileId, bytes: u32) -> Result<(), String> {
    let targets = keeper.targets().await.ok_or("this node is not the primary any more")?;
    let hashed = keeper.on_disk(move |_, node| {
        from_store(node, |store| {
            let hash = |number| {
                stored::chunk(store, id, number).map(|chunk| (!chunk.is_empty()).then(|| ChunkHash::of(&chunk)))
            };
            (0..bytes.div_ceil(FILE_CHUNK_BYTES)).map(hash).collect::<Result<Option<Vec<_>>, _>>()
        })
    });
    // Without its parts, the file was deleted or moved meanwhile.
    let Some(hashes) = hashed.await.map_err(|error| error.to_string())? else { return Ok(()) };
    let manifest = Manifest { id, bytes, hashes, generation: 0 };
    let request = FileRequest::Complete { manifest: manifest.clone(), sources: targets.clone() };
    let answers = join_all(targets.iter().map(|target| keeper.client.ask(target, request.clone()))).await;
    let holders = answers.into_iter().flatten().filter_map(FileAnswer::holder).collect();
    write(keeper, SealFile { manifest: manifest.into(), holders, is_operator: true }.into()).await
}

async fn write(keeper: &Keeper, action: Action) -> Result<(), String> {
    let key = format!("move-{}-{}", keeper.node.me().incarnation, now().0);
    let owner = ScopedKey::new(UserName::operator().as_str(), &key).map_err(|invalid| invalid.to_string())?;
    let call = ClientRequest::write(Operation::new(owner, action).with_proof(Proof::Operator));
    match keeper.node.calls(ViewNumber(u64::MAX), vec![call]).await.answers.pop() {
        Some(Answer::Written(..) | Answer::Failed(OperationError::Refused(Refusal::FileNotFound(_)))) => Ok(()),
        Some(Answer::Failed(OperationError::Refused(Refusal::FileNotCopied(id)))) => {
            Err(format!("a replica cannot store file {id}"))
        }
        Some(Answer::Failed(error)) => Err(error.to_string()),
        Some(Answer::Read(..) | Answer::Operator(_)) | None => Err("the answer does not fit the request".to_owned()),
    }
}
