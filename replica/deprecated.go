package replica

import "mainstay/cib"

// FeatureSet is the crm_feature_set of operation records.
//
// Deprecated: Use [cib.HistoryFeatureSet].
const FeatureSet = cib.HistoryFeatureSet
