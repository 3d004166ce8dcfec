//! The actor for elections, campaigns and the bootstrap. The rules are in `lockstep_protocol`.

use crate::shell::hosted;
use lockstep_protocol::bootstrap::Bootstrap;
use lockstep_protocol::campaign::Campaign;
use lockstep_protocol::election::Election;

hosted! {
    ElectionActor as Election {
        election: Election, hears Election;
        campaign: Campaign, hears Campaign;
        bootstrap: Bootstrap, hears Bootstrap;
    }
}
