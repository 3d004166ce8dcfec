//! The endpoints of the API, version 1: one file for each feature, and the list of all endpoints.

pub mod audit;
mod bookmarks;
mod calls;
mod changes;
mod channel_webhooks;
pub mod channels;
mod closing;
pub mod cluster;
pub mod company;
pub mod conversations;
pub mod deleted_channels;
mod devices;
mod directory;
mod downloads;
mod email;
pub mod emoji;
mod events;
mod founder;
pub mod groups;
pub mod guests;
mod health;
pub mod inbox;
mod invitation_lists;
mod invitations;
pub mod jobs;
mod join_link;
pub mod later;
pub mod leavers;
pub mod limits;
mod machine_names;
pub mod machines;
pub mod members;
mod message_files;
pub mod messages;
mod openapi;
pub mod paging;
pub mod passwords;
pub mod pictures;
mod polls;
mod preferences;
mod previews;
mod reactions;
pub mod risks;
pub mod search;
mod session;
mod sidebar;
pub mod sign_in;
mod signals;
mod socket;
mod stars;
pub mod storage;
mod streams;
pub mod suspensions;
mod system_messages;
mod team;
pub mod threads;
mod thumbnails;
pub mod tokens;
mod unread;
pub mod uploads;
pub mod users;
pub mod webhooks;
mod withheld;

use lockstep_gateway::endpoint::Route;

/// All endpoints. The most used come first, because the table is searched from the top. The header `Allow` has this order,
/// too. An endpoint that is missing here is reported as dead code.
pub fn routes() -> Vec<Route> {
    let mut all = frequent_routes();
    all.extend(account_routes());
    all.extend(polls::routes().into_iter().chain(bookmarks::routes()));
    all.extend(streams::routes().into_iter().chain(operation_routes()));
    all.extend(inbox::routes().into_iter().chain(sign_in::routes()));
    all.extend(everyday_routes().into_iter().chain(later::routes()).chain(emoji::routes()));
    all.extend(notification_routes().into_iter().chain(invitation_routes()));
    all.extend(people_routes().into_iter().chain(crate::scim::routes()));
    all
}

fn frequent_routes() -> Vec<Route> {
    vec![
        Route::of::<messages::History>(),
        Route::of::<health::Healthz>(),
        Route::of::<stars::ChannelStars>(),
        Route::of::<messages::PostMessage>(),
        Route::of::<signals::Type>(),
        Route::of::<cluster::GetCluster>(),
        Route::of::<stars::AddStar>(),
        Route::of::<stars::RemoveStar>(),
        Route::of::<messages::GetMessage>(),
        Route::of::<threads::Replies>(),
        Route::of::<threads::Move>(),
        Route::of::<messages::Edit>(),
        Route::of::<messages::Delete>(),
        Route::of::<reactions::AddReaction>(),
        Route::of::<reactions::RemoveReaction>(),
        Route::of::<channels::Create>(),
        Route::of::<unread::SetPositions>(),
        Route::of::<unread::SetRead>(),
        Route::of::<channels::Remove>(),
        Route::of::<channels::GetChannel>(),
        Route::of::<channels::ListChannels>(),
        Route::of::<uploads::Upload>(),
        Route::of::<downloads::Download>(),
        Route::of::<thumbnails::GetThumbnail>(),
        Route::of::<thumbnails::SetThumbnail>(),
        Route::of::<limits::GetLimits>(),
        Route::of::<stars::OwnStars>(),
        Route::of::<search::Search>(),
        Route::of::<events::Follow>(),
        Route::of::<socket::Open>(),
        Route::of::<changes::GetChanges>(),
        Route::of::<session::GetSession>(),
        Route::of::<members::ListMembers>(),
        Route::of::<system_messages::List>(),
        Route::of::<directory::Users>(),
        Route::of::<directory::Channels>(),
    ]
}

fn account_routes() -> Vec<Route> {
    vec![
        Route::of::<session::SignIn>(),
        Route::of::<session::SignOut>(),
        Route::of::<machine_names::CreateTickets>(),
        Route::of::<machine_names::UseTicket>(),
        Route::of::<passwords::ChangePassword>(),
        Route::of::<users::ListUsers>(),
        Route::of::<users::Add>(),
        Route::of::<users::Link>(),
        Route::of::<users::Disable>(),
        Route::of::<users::Change>(),
        Route::of::<users::ChangeMe>(),
        Route::of::<tokens::ListTokens>(),
        Route::of::<tokens::Create>(),
        Route::of::<tokens::Revoke>(),
        Route::of::<audit::ListAudit>(),
        Route::of::<conversations::ListOwn>(),
        Route::of::<conversations::Open>(),
        Route::of::<members::Add>(),
        Route::of::<members::Remove>(),
        Route::of::<channels::Change>(),
        Route::of::<deleted_channels::Delete>(),
        Route::of::<deleted_channels::List>(),
        Route::of::<deleted_channels::Restore>(),
        Route::of::<pictures::GetPicture>(),
        Route::of::<pictures::Set>(),
        Route::of::<pictures::Remove>(),
        Route::of::<closing::Close>(),
        Route::of::<closing::Reopen>(),
        Route::of::<team::GetTeam>(),
        Route::of::<team::Change>(),
        Route::of::<webhooks::ListWebhooks>(),
        Route::of::<webhooks::Create>(),
        Route::of::<webhooks::Revoke>(),
        Route::of::<webhooks::SetSecret>(),
        Route::of::<webhooks::RemoveSecret>(),
        Route::of::<channel_webhooks::List>(),
        Route::of::<channel_webhooks::Create>(),
    ]
}

fn operation_routes() -> Vec<Route> {
    vec![
        Route::of::<cluster::ListChanges>(),
        Route::of::<health::Readyz>(),
        Route::of::<health::Metrics>(),
        Route::of::<openapi::GetDocument>(),
    ]
}

fn everyday_routes() -> Vec<Route> {
    vec![
        Route::of::<previews::GetPicture>(),
        Route::of::<previews::Remove>(),
        Route::of::<message_files::CopyFile>(),
        Route::of::<message_files::Remove>(),
        Route::of::<calls::List>(),
        Route::of::<calls::Join>(),
        Route::of::<calls::PostLink>(),
        Route::of::<calls::Invite>(),
        Route::of::<calls::StopInviting>(),
        Route::of::<calls::PrepareTest>(),
        Route::of::<calls::Test>(),
        Route::of::<downloads::ShowPdf>(),
        Route::of::<sidebar::Get>(),
        Route::of::<sidebar::Save>(),
    ]
}

fn people_routes() -> Vec<Route> {
    vec![
        Route::of::<groups::ListGroups>(),
        Route::of::<groups::ListMembers>(),
        Route::of::<groups::Create>(),
        Route::of::<groups::Change>(),
        Route::of::<groups::Remove>(),
        Route::of::<guests::Invite>(),
        Route::of::<guests::SetAccess>(),
        Route::of::<leavers::GetRemoval>(),
        Route::of::<leavers::EndSessions>(),
        Route::of::<leavers::Unblock>(),
        Route::of::<leavers::ResetStolenUser>(),
        Route::of::<withheld::List>(),
        Route::of::<withheld::Return>(),
        Route::of::<suspensions::List>(),
        Route::of::<suspensions::Resume>(),
        Route::of::<suspensions::Confirm>(),
        Route::of::<company::GetDirectory>(),
        Route::of::<company::Sync>(),
        Route::of::<passwords::CheckLink>(),
    ]
}

fn invitation_routes() -> Vec<Route> {
    vec![
        Route::of::<invitation_lists::InviteList>(),
        Route::of::<join_link::Get>(),
        Route::of::<join_link::Create>(),
        Route::of::<join_link::End>(),
        Route::of::<join_link::Check>(),
        Route::of::<join_link::Join>(),
    ]
}

fn notification_routes() -> Vec<Route> {
    vec![
        Route::of::<signals::SetClient>(),
        Route::of::<preferences::Change>(),
        Route::of::<devices::GetKey>(),
        Route::of::<devices::List>(),
        Route::of::<devices::Add>(),
        Route::of::<devices::Remove>(),
        Route::of::<devices::Test>(),
        Route::of::<email::Request>(),
        Route::of::<email::Confirm>(),
        Route::of::<email::Remove>(),
        Route::of::<email::Forgotten>(),
        Route::of::<email::Unsubscribe>(),
        Route::of::<email::OfferUnsubscribe>(),
        Route::of::<jobs::ListJobs>(),
        Route::of::<machines::ListMachines>(),
        Route::of::<machines::RequestBackup>(),
        Route::of::<machines::TestMail>(),
        Route::of::<risks::List>(),
        Route::of::<risks::Accept>(),
        Route::of::<risks::Reopen>(),
        Route::of::<storage::GetStorage>(),
    ]
}
