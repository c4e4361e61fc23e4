{{- define "ambry.name" -}}
{{- $name := ternary .Release.Name (printf "%s-ambry" .Release.Name) (contains "ambry" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "ambry.selector" -}}
app.kubernetes.io/name: ambry
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "ambry.metadata" -}}
name: {{ include "ambry.name" . }}
labels:
  {{- include "ambry.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The image and the "restricted" pod security standard, for every container. */}}
{{- define "ambry.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  runAsNonRoot: true
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "ambry.claim" -}}
accessModes: [{{ .storage.accessMode }}]
{{- with .storage.storageClass }}
storageClassName: {{ ternary "" . (eq . "-") | quote }}
{{- end }}
resources: {requests: {storage: {{ quote .size }}}}
{{- end }}

{{/* The size in the claim template of the installed stateful set. */}}
{{- define "ambry.firstSize" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ambry.name" .) -}}
{{- with dig "spec" "volumeClaimTemplates" list $set -}}
{{- (first .).spec.resources.requests.storage -}}
{{- else -}}
{{- .Values.persistence.firstSize | default .Values.persistence.size -}}
{{- end -}}
{{- end }}

{{- define "ambry.rootKeys" -}}
{{- $secret := .Values.existingSecret | default (include "ambry.name" .) -}}
- name: MINIO_ROOT_USER
  valueFrom: {secretKeyRef: {name: {{ $secret | quote }}, key: rootUser}}
- name: MINIO_ROOT_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ $secret | quote }}, key: rootPassword}}
{{- end }}

{{/* MinIO's chart writes a condition's body as text with its quotes, but without braces. A map works too. */}}
{{- define "ambry.statement" -}}
{{- $statement := dict "Effect" (.effect | default "Allow") "Action" .actions "Resource" .resources -}}
{{- $all := dict -}}
{{- range .conditions }}
  {{- range $operator, $body := . }}
    {{- if kindIs "string" $body }}{{ $body = mustFromJson (printf "{%s}" $body) }}{{ end }}
    {{- $all = merge $all (dict $operator $body) }}
  {{- end }}
{{- end }}
{{- if $all }}{{ $_ := set $statement "Condition" $all }}{{ end }}
{{- toJson $statement -}}
{{- end }}

{{/* As at MinIO, readonly does not list. */}}
{{- define "ambry.builtInPolicies" -}}
- {name: readonly, statements: [{resources: ["arn:aws:s3:::*"], actions: [s3:GetObject, s3:GetBucketLocation]}]}
- {name: writeonly, statements: [{resources: ["arn:aws:s3:::*"], actions: [s3:PutObject, s3:AbortMultipartUpload]}]}
{{- end }}

{{/* The access file. It names the variables that hold the users' secrets. */}}
{{- define "ambry.access" -}}
{{- $managed := dict "readwrite" "AmazonS3FullAccess" "consoleAdmin" "AdministratorAccess" -}}
{{- $policies := dict -}}
{{- range concat (include "ambry.builtInPolicies" . | fromYamlArray) .Values.policies }}
  {{- $statements := list }}
  {{- range .statements }}{{ $statements = append $statements (include "ambry.statement" . | fromJson) }}{{ end }}
  {{- $_ := set $policies .name (dict "document" (dict "Version" "2012-10-17" "Statement" $statements)) }}
  {{- $_ := unset $managed .name }}
{{- end }}
{{- $users := dict -}}
{{- range $index, $user := .Values.users }}
  {{- $names := list }}
  {{- range splitList "," (nospace $user.policy) }}{{ $names = append $names (get $managed . | default .) }}{{ end }}
  {{- $key := dict "accessKey" $user.accessKey "secretKeyEnv" (printf "USER_SECRET_%d" $index) }}
  {{- $_ := set $users $user.accessKey (dict "policies" $names "keys" (list $key)) }}
{{- end }}
{{- toJson (dict "name" "helm" "policies" $policies "users" $users) -}}
{{- end }}
