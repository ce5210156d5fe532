# Sums CPU time by thread type, for `quorumcall bench --program …/quorumcall-node`. Input: `perf script -F
# comm,pid,tid`, with one sample per line.
{ split($NF, id, "/"); total++ }
id[1] == 0 { share["idle"]++; next }
id[1] == id[2] { name[id[1]] = $1 }
{ kind = id[1] == id[2] ? "main" : /chunked_wal/ ? "log" : "files"; samples[id[1], kind]++ }
END {
    for (each in samples) {
        split(each, of, SUBSEP)
        if (name[of[1]] == "quorumcall-node") part = "nodes: " of[2]
        else part = name[of[1]] == "quorumcall" ? "client" : "others"
        share[part] += samples[each]
    }
    for (part in share) printf "%6.1f %%  %s\n", 100 * share[part] / total, part | "sort -rn"
}
