#!/bin/sh
# A replicated service for the tests. Its data is a number of rows in a file; the test plays the clients and
# the replication. Each call is noted in the file "calls".
set -eu
cd "$KOI_DEMO/$KOI_NODE/data"
role() { echo "$1" >role.new && mv role.new role; }
case $KOI_ACTION in
  start) role standby ;;
  stop) role stopped ;;
  status)
    case $(cat role) in
      master) exit 90 ;;
      standby) exit 91 ;;
      *) exit 92 ;;
    esac
    ;;
  promote | sync)
    echo "$KOI_SYNC_REPLICAS of $KOI_SYNC_STANDBYS" >sync.new && mv sync.new sync
    if [ "$KOI_ACTION" = promote ]; then role master; fi
    ;;
  demote)
    echo "demote $KOI_REASON $KOI_DEADLINE_MS" >>calls
    role standby
    ;;
  position)
    if [ -e unreadable ]; then echo "cannot read the data" >&2 && exit 1; fi
    cat rows
    ;;
  follow)
    echo "follow $KOI_MASTER $KOI_MASTER_ADDRESS $KOI_EPOCH" >>calls
    cp "../../$KOI_MASTER/data/rows" rows.new && mv rows.new rows
    ;;
esac
