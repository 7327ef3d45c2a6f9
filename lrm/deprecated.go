package lrm

import "mainstay/cib"

// DefaultFeatureSet is the crm_feature_set of operation records.
//
// Deprecated: Use [cib.HistoryFeatureSet].
const DefaultFeatureSet = cib.HistoryFeatureSet
